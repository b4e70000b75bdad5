package io.penstock.accountservice;

import io.penstock.testkit.Programs;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

/** With the reference server. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class ReferenceNodeTest extends NodeChecks {
    @Override
    Path executable() {
        return Programs.reference();
    }
}
