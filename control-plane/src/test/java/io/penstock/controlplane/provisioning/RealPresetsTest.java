package io.penstock.controlplane.provisioning;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.StreamContext;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealConnection;
import io.penstock.controlplane.testing.Tenant;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.ByteArrayOutputStream;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Presets for end users, with a tenant's key and a real client. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealPresetsTest extends ApiTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final List<Map<String, String>> PRESETS = List.of(
            Map.of("kind", "inbox"),
            Map.of("kind", "write_kv", "bucket", "user-{{tag(id)}}"),
            Map.of("kind", "read_kv", "bucket", "news"),
            Map.of("kind", "read_objects", "bucket", "files"),
            Map.of("kind", "consume", "stream", "MAIL", "consumer", "{{tag(id)}}"));

    private final NKeyPair signer = NKeyPair.generate(KeyType.ACCOUNT, RANDOM);
    private final BlockingQueue<String> errors = new LinkedBlockingQueue<>();
    private Tenant tenant;

    @Test
    void aUserReachesItsOwnInboxBucketAndConsumerAndNobodyElses() throws Exception {
        tenant = Tenant.signedUp(base, "endusers");
        byte[] file = new byte[3_000_000];
        fillAccount(file);
        registerKey(PRESETS);
        try (RealConnection client = connect(List.of("id:alice"))) {
            Connection alice = client.connection();
            alice.keyValue("user-alice").put("theme", "dark");
            assertThat(alice.keyValue("user-alice").get("theme").getValueAsString())
                    .isEqualTo("dark");
            assertThat(alice.keyValue("news").keys()).containsExactly("today");
            ByteArrayOutputStream download = new ByteArrayOutputStream();
            alice.objectStore("files").get("manual", download);
            assertThat(download.size()).isEqualTo(file.length);
            Message mail = alice.getConsumerContext("MAIL", "alice").next(LIMIT);
            assertThat(mail.getSubject()).isEqualTo("mail.alice");
            mail.ackSync(LIMIT);
            assertThat(errors).isEmpty();

            for (String subject : List.of("_INBOX.>", "_INBOX_bob.>")) {
                alice.subscribe(subject);
                assertRefused(subject);
            }
            for (String subject : List.of(
                    "$KV.user-bob.theme",
                    "$JS.API.DIRECT.GET.KV_user-bob",
                    "$JS.API.CONSUMER.MSG.NEXT.MAIL.bob",
                    "$JS.ACK.MAIL.bob.1.1.1.1.0",
                    "$JS.ACK.KV_news.indexer.1.1.1.1.0",
                    "$JS.API.CONSUMER.NAMES.KV_news")) {
                alice.publish(subject, new byte[0]);
                assertRefused(subject);
            }
        }
    }

    @Test
    void aPublisherGetsItsAcknowledgementsAndNoOtherClientsAnswers() throws Exception {
        tenant = Tenant.signedUp(base, "clicks");
        create("/streams", Map.of("name", "CLICKS", "subjects", List.of("clicks.>"), "max_bytes", 1_000_000));
        registerKey(List.of(Map.of("kind", "publish", "subjects", List.of("clicks.>"))));
        try (RealConnection client = connect(List.of(), "_INBOX")) {
            assertThat(client.connection()
                            .jetStream()
                            .publish("clicks.a", new byte[1])
                            .getSeqno())
                    .isEqualTo(1);
            client.connection().subscribe("_INBOX.>");
            assertRefused("_INBOX.>");
        }
    }

    @Test
    void anEndUserCatchesUpOnItsOwnEventsOnly() throws Exception {
        tenant = Tenant.signedUp(base, "catchup");
        fillAccount(new byte[1]);
        registerKey(List.of(
                Map.of("kind", "inbox"),
                Map.of("kind", "subscribe", "subjects", List.of("mail.{{tag(id)}}")),
                Map.of("kind", "consume", "stream", "MAIL")));
        try (RealConnection client = connect(List.of("id:alice"))) {
            StreamContext mail = client.connection().getStreamContext("MAIL");
            assertThat(mail.createOrderedConsumer(new OrderedConsumerConfiguration().filterSubject("mail.alice"))
                            .next(LIMIT)
                            .getSubject())
                    .isEqualTo("mail.alice");
            ConsumerConfiguration bobs = ConsumerConfiguration.builder()
                    .durable("bobs")
                    .filterSubject("mail.bob")
                    .build();
            assertThatThrownBy(() -> mail.createOrUpdateConsumer(bobs)).hasMessageContaining("may subscribe to");
            assertThatThrownBy(() -> mail.getConsumerContext("alice")).hasMessageContaining("consumer not found");
        }
    }

    @Test
    void aUserWithoutTheTagHasNoInbox() throws Exception {
        tenant = Tenant.signedUp(base, "untagged");
        registerKey(PRESETS);
        try (RealConnection client = connect(List.of())) {
            client.connection().subscribe("_INBOX_alice.>");
            assertRefused("_INBOX_alice.>");
        }
    }

    private void fillAccount(byte[] file) throws Exception {
        create("/kv", Map.of("name", "user-alice", "max_bytes", 1_000_000));
        create("/kv", Map.of("name", "news", "max_bytes", 1_000_000));
        create("/objects", Map.of("name", "files", "max_bytes", 10_000_000));
        create("/streams", Map.of("name", "MAIL", "subjects", List.of("mail.*"), "max_bytes", 1_000_000));
        create("/streams/MAIL/consumers", Map.of("name", "alice", "ack_policy", "explicit"));
        String creds = create("/credentials", Map.of("name", "backend")).text("creds");
        try (RealConnection backend = RealConnection.open(creds, LIMIT)) {
            backend.connection().keyValue("news").put("today", "rain");
            backend.connection().objectStore("files").put("manual", file);
            backend.connection().jetStream().publish("mail.alice", "hello".getBytes(UTF_8));
        }
    }

    private void registerKey(List<? extends Map<String, ?>> presets) {
        create(
                "/signing-key-groups",
                Map.of("name", "users", "public_key", signer.publicKey(), "template", Map.of("presets", presets)));
        Await.until(
                LIMIT,
                () -> "synced".equals(tenant.api().get(tenant.accountPath()).text("sync.state")) ? tenant : null);
    }

    private Answer create(String collection, Map<String, ?> body) {
        Answer answer =
                tenant.api().post(tenant.accountPath() + collection, body, "Idempotency-Key", "k-" + body.get("name"));
        assertThat(answer.status()).as("%s", answer.body()).isEqualTo(201);
        return answer;
    }

    private RealConnection connect(List<String> tags) throws Exception {
        return connect(tags, "_INBOX_alice");
    }

    private RealConnection connect(List<String> tags, String inboxPrefix) throws Exception {
        NKeyPair user = NKeyPair.generate(KeyType.USER, RANDOM);
        String account = tenant.api().get(tenant.accountPath()).text("public_key");
        String jwt = JwtEncoder.encode(
                UserClaims.of(user.publicKey(), "alice", account, UserLimits.SCOPED, tags), signer, 1);
        return new RealConnection(Nats.connect(Options.builder()
                .server(RealBrokerResource.nodeUrl())
                .authHandler(Nats.staticCredentials(CredentialsFile.write(jwt, user.seed())))
                .inboxPrefix(inboxPrefix)
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                })
                .noReconnect()
                .connectionTimeout(LIMIT)
                .build()));
    }

    private void assertRefused(String subject) throws InterruptedException {
        assertThat(errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).contains("Permissions Violation", subject);
    }
}
