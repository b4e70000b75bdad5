package io.penstock.controlplane.streams;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.KeyValue;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.Options;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Keys, objects and subjects in pages from a real node. It also passes with a node of the previous release. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealListingTest extends PlanTest {
    private Tenant tenant;
    private Connection client;

    @BeforeEach
    void connect() throws Exception {
        tenant = Tenant.signedUp(base, "listing");
        String creds = tenant.api()
                .post(tenant.accountPath() + "/credentials", Map.of("name", "app"), "Idempotency-Key", "k")
                .text("creds");
        client = Nats.connect(new Options.Builder()
                .server(RealBrokerResource.nodeUrl())
                .supportUTF8Subjects()
                .connectionTimeout(RealClient.PATIENCE)
                .authHandler(Nats.staticCredentials(creds.getBytes(StandardCharsets.UTF_8)))
                .build());
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        client.close();
    }

    @Test
    void keysComeInFullPagesWithoutTheDeletedOnes() throws Exception {
        succeeded(tenant.api().post(tenant.accountPath() + "/kv", Map.of("name", "b")));
        KeyValue bucket = client.keyValue("b");
        for (String key : List.of("u.2.name", "a", "u.1.name", "u.1.mail", "gone.1", "gone.2", "gone.3", "z")) {
            bucket.put(key, "v");
        }
        for (String key : List.of("gone.1", "gone.2", "gone.3", "z")) {
            bucket.delete(key);
        }

        assertThat(pages("/kv/b/entries?", "key"))
                .containsExactly(List.of("a", "u.1.mail"), List.of("u.1.name", "u.2.name"));
        assertThat(pages("/kv/b/entries?filter=u.*.name&", "key")).containsExactly(List.of("u.1.name", "u.2.name"));
        Tenant other = Tenant.signedUp(base, "other");
        assertThat(other.api().get(tenant.accountPath() + "/kv/b/entries").status())
                .isEqualTo(404);
    }

    @Test
    void objectsComeInPagesWithoutTheDeletedOnes() throws Exception {
        succeeded(tenant.api().post(tenant.accountPath() + "/objects", Map.of("name", "o")));
        ObjectStore store = client.objectStore("o");
        for (String name : List.of("a", "b", "c", "d")) {
            store.put(name, new byte[] {1});
        }
        store.delete("b");

        assertThat(pages("/objects/o/items?", "name")).containsExactly(List.of("a", "c"), List.of("d"));
    }

    @Test
    void subjectsComeInPagesAndAPurgeIsCounted() throws Exception {
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
        for (String subject : List.of("s.b.1", "s.łódź", "s.a", "s.b.1", "s.b.2", "s.ż")) {
            client.jetStream().publish(subject, new byte[0]);
        }

        assertThat(pages("/streams/S/subjects?", "subject"))
                .containsExactly(List.of("s.a", "s.b.1"), List.of("s.b.2", "s.łódź"), List.of("s.ż"));
        assertThat(pages("/streams/S/subjects?filter=s..b&", "subject")).containsExactly(List.of());
        assertThat(pages("/streams/S/subjects?filter=&", "subject")).hasSize(3);
        Answer preview = tenant.api()
                .post(tenant.accountPath() + "/streams/S/actions/purge?dry_run=true", Map.of("subject", "s.b.*"));
        assertThat(preview.text("would_purge.messages")).isEqualTo("3");
    }

    /** A client library cannot send such subjects, so this speaks the protocol itself with a bearer token. */
    @Test
    void subjectsThatAreNotUtf8DoNotRepeatPagesOrHideLaterOnes() throws Exception {
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
        succeeded(setLimits(tenant, tenant.account(), Map.of("bearer_tokens_allowed", true)));
        String group = succeeded(tenant.api()
                        .post(
                                tenant.accountPath() + "/signing-key-groups",
                                Map.of("name", "raw", "template", Map.of("bearer", true))))
                .text("id");
        String jwt = succeeded(tenant.api()
                        .post(
                                tenant.accountPath() + "/credentials",
                                Map.of("name", "raw", "signing_key_group_id", group),
                                "Idempotency-Key",
                                "raw"))
                .text("jwt");
        await(() -> "synced".equals(tenant.api().get(tenant.accountPath()).text("sync.state")));
        URI node = URI.create(RealBrokerResource.nodeUrl());
        try (Socket socket = new Socket(node.getHost(), node.getPort())) {
            StringBuilder wire = new StringBuilder("CONNECT {\"verbose\":false,\"jwt\":\"" + jwt + "\"}\r\n");
            List.of("s.a\u00ff1", "s.a\u00ff2", "s.a\u00ff3", "s.b")
                    .forEach(subject -> wire.append("PUB " + subject + " 0\r\n\r\n"));
            socket.getOutputStream().write(wire.toString().getBytes(StandardCharsets.ISO_8859_1));
            await(() -> "4"
                    .equals(tenant.api()
                            .get(tenant.accountPath() + "/streams/S")
                            .text("state.messages")));
        }

        assertThat(pages("/streams/S/subjects?", "subject"))
                .containsExactly(List.of("s.a\uFFFD1", "s.a\uFFFD2"), List.of("s.a\uFFFD3", "s.b"));
    }

    private List<List<String>> pages(String path, String field) {
        List<List<String>> pages = new ArrayList<>();
        String cursor = null;
        do {
            Answer page = succeeded(tenant.api()
                    .get(tenant.accountPath() + path + "page[size]=2"
                            + (cursor == null ? "" : "&page[after]=" + cursor)));
            pages.add(page.body().path("data").findValuesAsText(field));
            cursor = page.body().at("/page/next").textValue();
        } while (cursor != null && pages.size() < 10);
        return pages;
    }
}
