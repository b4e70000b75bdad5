package io.penstock.accountservice;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.testkit.Programs;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With the reference server. */
@Tag("wire")
@QuarkusTest
@QuarkusTestResource(TestingEnvironment.class)
class ReferenceNodeTest extends NodeChecks {
    @Override
    Path executable() {
        return Programs.reference();
    }

    /** Like a node of release 0.3.0, nats-server does not confine tenants' users or take issued passwords. */
    @Test
    void tenantKeysCalloutsAndPasswordsAreRefused() {
        TestingControlPlane api = new TestingControlPlane(TestingEnvironment.statementSecret());
        String account = "/accounts/acc_" + UUID.randomUUID();
        api.put(account, Wishes.account(1, "acme", "active"));
        String key = NKeyPair.generate(KeyType.ACCOUNT, new SecureRandom()).publicKey();
        Map<String, Object> group = Map.of("role", "own", "public_key", key, "unscoped", true);

        assertThat(api.put(account + "/signing-key-groups/own", group).text("code"))
                .isEqualTo("nodes_outdated");
        assertThat(api.put(account + "/auth-callout", Map.of("service_user_id", "u"))
                        .text("code"))
                .isEqualTo("nodes_outdated");
        Map<String, Object> wish = Wishes.issue(UUID.randomUUID().toString(), "app", null);
        wish.put("password", true);
        assertThat(api.post(account + "/signing-key-groups/apps/issue", wish).text("detail"))
                .contains("passwords need release 0.5.0");
    }
}
