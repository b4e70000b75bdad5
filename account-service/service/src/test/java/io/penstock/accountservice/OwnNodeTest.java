package io.penstock.accountservice;

import static org.awaitility.Awaitility.await;

import io.penstock.testkit.Programs;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the node this repository builds. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class OwnNodeTest extends NodeChecks {
    @Override
    Path executable() {
        return Programs.broker();
    }

    @Override
    boolean publishesAuditEvents() {
        return true;
    }

    @Test
    @Override
    @SuppressWarnings("JUnitMethodInvoked") // The override replaces the shared test.
    void aNodeWithTheSystemAccountOfAnEarlierVersionGetsTheCurrentOneAndReportsChanges() throws Exception {
        super.aNodeWithTheSystemAccountOfAnEarlierVersionGetsTheCurrentOneAndReportsChanges();
        await("the node forgets the events that the service has confirmed")
                .atMost(Duration.ofSeconds(90))
                .ignoreExceptions()
                .until(() -> {
                    try (Stream<Path> files = Files.walk(nodeFolder)) {
                        return files.noneMatch(file -> file.endsWith("audit-events"));
                    }
                });
    }
}
