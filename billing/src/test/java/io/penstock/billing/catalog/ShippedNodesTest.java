package io.penstock.billing.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

class ShippedNodesTest {
    @Test
    void everyShippedNodeConfigurationCarriesTheLargestMessageThatIsSold() throws IOException {
        long sold = CatalogFile.parse("plans.yaml", CatalogFile.shipped()).book().offers().stream()
                .mapToLong(plan -> plan.limits().get("payload_bytes"))
                .max()
                .orElseThrow();
        for (String file : List.of(
                "deploy/helm/penstock/templates/broker/_config.tpl",
                "deploy/systemd/etc/node.conf",
                "local-stack/src/main/java/io/penstock/localstack/service/BrokerNode.java")) {
            assertThat(Files.readString(Path.of("..", file)))
                    .as(file)
                    .contains("max_payload: " + Math.ceilDiv(sold, 1 << 20) + "MB");
        }
    }
}
