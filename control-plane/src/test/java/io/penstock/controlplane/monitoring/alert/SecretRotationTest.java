package io.penstock.controlplane.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingReceiver;
import io.quarkus.test.common.http.TestHTTPResource;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.enterprise.inject.spi.CDI;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Clock;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** What a replica made under the application's alternate secret. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class SecretRotationTest {
    private final Secrets former = new Secrets(QuickProfile.ALTERNATE);

    @TestHTTPResource("/")
    URI base;

    @Test
    void webhookKeyIsSealedAgainAndTheChannelKeepsItsEtag() throws Exception {
        Tenant tenant = Tenant.signedUp(base, "resealed");
        String damaged;
        String id;
        try (TestingReceiver receiver = new TestingReceiver(TestingReceiver.ALLOWED)) {
            damaged = channel(tenant, Map.of("name", "damaged", "type", "webhook", "url", receiver.url()));
            id = channel(tenant, Map.of("name", "hook", "type", "webhook", "url", receiver.url()));
        }
        String etag = tenant.api().get(Channels.path(tenant.org()) + id).header("ETag");
        byte[] key = former.random(32);
        store(id, "secret", former.seal("webhook", id.getBytes(StandardCharsets.UTF_8), key));
        store(damaged, "secret", new byte[60]);
        assertThat(bean(ChannelSecrets.class).key(row(tenant, id))).hasValue(key);

        assertThat(bean(Resealing.class).resealAll().unreadable()).isPositive();

        ChannelSecrets withoutAlternate = new ChannelSecrets(new Secrets(QuickProfile.SECRET), Clock.systemUTC());
        assertThat(withoutAlternate.key(row(tenant, id))).hasValue(key);
        assertThat(bean(Resealing.class).resealAll().underAlternate()).isZero();
        assertThat(tenant.api().get(Channels.path(tenant.org()) + id).header("ETag"))
                .isNotNull()
                .isEqualTo(etag);
    }

    @Test
    void codeAndFormTokenAreAccepted() throws SQLException {
        Tenant tenant = Tenant.signedUp(base, "coded");
        String id = channel(tenant, Map.of("name", "mail", "type", "email", "email", "oncall@rotation.test"));
        store(id, "code_mac", former.mac("channel-code", id + " oncall@rotation.test 0123456789AB"));
        String confirm = Channels.path(tenant.org()) + id + "/actions/confirm";
        assertThat(tenant.api().post(confirm, Map.of("code", "0123-4567-89AB")).status())
                .isEqualTo(200);

        String sub = UUID.randomUUID().toString();
        ApiClient api = new ApiClient(base).signIn(sub, sub + "@rotation.test");
        assertThat(api.post("/auth/logout", null, "X-CSRF-Token", formToken(sub, "another"))
                        .status())
                .isEqualTo(403);
        assertThat(api.post("/auth/logout", null, "X-CSRF-Token", formToken(sub, "sid-" + sub))
                        .status())
                .isEqualTo(200);
    }

    private String formToken(String sub, String sid) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(former.mac("csrf", sub + "\n" + sid));
    }

    private static String channel(Tenant tenant, Map<String, String> body) {
        return tenant.api()
                .post("/v1/orgs/" + tenant.org() + "/notification-channels", body, "Idempotency-Key", body.get("name"))
                .text("id");
    }

    private static void store(String id, String column, byte[] value) throws SQLException {
        assertThat(PostgresResource.force("update notification_channel set " + column + " = decode('"
                        + HexFormat.of().formatHex(value) + "', 'hex') where id = '" + id + "'"))
                .isOne();
    }

    private static ChannelEntity row(Tenant tenant, String id) {
        return bean(Tenancy.class)
                .runAs(tenant.org(), _ -> bean(ChannelRepository.class).findById(id));
    }

    private static <T> T bean(Class<T> type) {
        return CDI.current().select(type).get();
    }
}
