package io.penstock.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.region.GatewayOptions;
import io.penstock.broker.region.RemoteGateway;
import io.penstock.broker.route.RouteAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GatewayAccessTest {
    private final GatewayAccess access = GatewayAccess.of(GatewayOptions.builder("east")
            .user("own")
            .password("secret")
            .remotes(List.of(
                    remote("west", "nats://192.0.2.1:1", "nats://a:1@west.test:2", "nats://b:2@west.test:3"),
                    remote("north", "nats://192.0.2.9:1")))
            .build());

    private static RemoteGateway remote(String name, String... urls) {
        return new RemoteGateway(
                name, Stream.of(urls).map(RouteAddress::parseGateway).toList(), null);
    }

    private Stream<String> targets(String region, String... learnt) {
        return access.targets(region, List.of(learnt)).stream()
                .map(target -> "%s:%s@%s as %s"
                        .formatted(
                                target.address().user(),
                                target.address().password(),
                                target.address().hostPort(),
                                target.tlsName()));
    }

    @Test
    void anAddressBorrowsTheLoginAndTheCertificateNameOfItsRegion() {
        assertThat(targets("west", "west.test:3", "192.0.2.2:4", "node.test:65535", "node.test:65536", "no address"))
                .containsExactly(
                        "a:1@192.0.2.1:1 as 192.0.2.1",
                        "a:1@west.test:2 as west.test",
                        "b:2@west.test:3 as west.test",
                        "a:1@192.0.2.2:4 as west.test",
                        "a:1@node.test:65535 as node.test");
    }

    @Test
    void aRegionWithoutALoginGetsThisNodesOwn() {
        assertThat(targets("north")).containsExactly("own:secret@192.0.2.9:1 as 192.0.2.9");
        assertThat(targets("south", "192.0.2.3:1")).containsExactly("own:secret@192.0.2.3:1 as 192.0.2.3");
    }
}
