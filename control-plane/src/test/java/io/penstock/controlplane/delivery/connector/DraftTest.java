package io.penstock.controlplane.delivery.connector;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Definition;
import io.penstock.support.problem.ProblemException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DraftTest {
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES, JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES)
            .build();
    private static final String KAFKA = """
            {name: 'n', type: 'kafka_out', stream: 'S', secrets: {password: ' hush \\r\\n'},
             kafka: {bootstrap_servers: ['a.test', 'b.test'], topic: 't', username: 'app'}}""";
    private static final String CERTIFICATE = """
            -----BEGIN CERTIFICATE-----
            MIIBNDCB56ADAgECAhR0+EEAlemZIKnAUx5sYjtsD2sJ0DAFBgMrZXAwDzENMAsG
            A1UEAwwEdGVzdDAgFw0yNjEyMjkyMDE0MzlaGA8yMTI2MTIwNTIwMTQzOVowDzEN
            MAsGA1UEAwwEdGVzdDAqMAUGAytlcAMhACPFuknbWU5Ex9iXztNLNANCJXHJI2gm
            kQN94gbvsQd3o1MwUTAdBgNVHQ4EFgQUs7mVQN36aB6I5TXsHc5OVU4lD08wHwYD
            VR0jBBgwFoAUs7mVQN36aB6I5TXsHc5OVU4lD08wDwYDVR0TAQH/BAUwAwEB/zAF
            BgMrZXADQQAM3DFXapslxUZSWEAuaEsXjqvbO2D9tDZsDSCjH7pAtRc5ZZTIIMI2
            VIS5MhgnPVzneRGnVaMgELPc3kmFDhQD
            -----END CERTIFICATE-----
            """;

    @ParameterizedTest
    @ValueSource(
            strings = {
                " A.test:9092 , b.test:9093,",
                "\uFEFFa.test\r\nb.test:9093\r\n",
                "SASL_SSL://a.test:9092;ssl://b.test:9093/",
                "bootstrap.servers=a.test:9092,b.test:9093",
                "[\"a.test\", \"b.test:9093\", \"a.test:9092\"]",
                "- a.test\n- b.test:9093",
                "export KAFKA_BOOTSTRAP_SERVERS=a.test,b.test:9093",
                "spring.kafka.bootstrap-servers=a.test,\\\n  b.test:9093",
                "\tbootstrap.servers = [a.test:9092, b.test:9093]\n",
                "\"bootstrap.servers\": \"a.test,b.test:9093\",",
                "KAFKA_BOOTSTRAP_SERVERS: a.test,b.test:9093",
                "--bootstrap-server a.test,b.test:9093"
            })
    void pastedHostListsGiveTheSameHosts(String pasted) {
        assertThat(HostList.KAFKA.hosts(List.of(pasted), true)).containsExactly("a.test:9092", "b.test:9093");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "a.test: 5672",
                "a.test:70000",
                "2001:db8::1",
                "https://app:hush@a.test",
                "amqp://app:hush,x@a.test",
                "amqp://app:hush@a.test?x=1"
            })
    void aWrongAddressIsRefusedWithoutBeingQuoted(String pasted) {
        assertRefused("rabbitmq.hosts", () -> HostList.RABBITMQ.hosts(List.of(pasted), true));
    }

    @ParameterizedTest
    @CsvSource({"brokers:9093, brokers:9093", "[2001:db8::1], [2001:db8::1]:9092", "[[::1]:9093], [::1]:9093"})
    void anAddressIsNotMistakenForASettingOrAList(String pasted, String host) {
        assertThat(HostList.KAFKA.hosts(List.of(pasted), true)).containsExactly(host);
    }

    @Test
    void anAmqpUrlSetsTheLoginAndReplacesAStoredOne() {
        Draft draft = Draft.of(null, json("""
                {name: ' n ', type: 'RabbitMQ_In', stream: 'S', subject_prefix: 's.>', tls: null, secrets: null,
                 rabbitmq: {hosts: [' amqps://app:p%40s+s@[2001:DB8::1]/%2Fprod '], vhost: '/', queue: 'q'}}"""));
        assertThat(draft.settings().definition().rabbitmq())
                .isEqualTo(
                        new Definition.RabbitMq(List.of("[2001:db8::1]:5671"), "/prod", "app", "q", null, null, false));
        assertThat(draft.settings().definition().subjectPrefix()).isEqualTo("s");
        assertThat(draft.entered()).isEqualTo(Map.of("password", "p@s+s"));

        Definition moved = Draft.of(draft.unsealed(), json("{rabbitmq: {hosts: ['amqp://new:pw@b.test']}}"))
                .settings()
                .definition();
        assertThat(moved.tls().enabled()).isFalse();
        assertThat(moved.rabbitmq().hosts()).containsExactly("b.test:5672");
        assertThat(moved.rabbitmq().username()).isEqualTo("new");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            secrets.password      | {kafka: {bootstrap_servers: ['a.test', 'c.test']}}
            secrets.password      | {tls: {enabled: false}}
            secrets.password      | {secrets: {password: null}}
            secrets.authorization | {secrets: {authorization: 'hush'}}
            tls.enabled           | {tls: {enabled: true}, kafka: {bootstrap_servers: ['PLAINTEXT://a.test']}}
            tls.ca                | {tls: {ca: '/etc/ca.pem'}}
            kafka.topic           | {kafka: {topic: 'other'}}
            kafka.key             | {kafka: {key: 'token:0'}}
            kafka.max_request_bytes | {kafka: {max_request_bytes: 65535}}
            kafka.max_request_bytes | {kafka: {max_request_bytes: 9437185}}
            kafka.sasl_mechanism  | {kafka: {sasl_mechanism: 'OAUTHBEARER'}}
            dead_letter_subject   | {on_error: 'dead_letter'}
            dead_letter_subject   | {dead_letter_subject: '$JS.API.STREAM.DELETE.S'}
            subject_prefix        | {subject_prefix: 's'}
            kafka                 | {kafka: null}
            """)
    void aWrongPatchNamesItsField(String field, String patch) {
        assertRefused(field, () -> Draft.of(stored(), json(patch)));
    }

    @Test
    void aSecretStaysWhileItsDestinationAndUserDo() {
        assertThat(Draft.of(null, json(KAFKA)).entered()).containsEntry("password", " hush ");
        assertThat(Draft.of(stored(), json("{}")).settings()).isEqualTo(stored());
        assertThat(Draft.of(stored(), json("{kafka: {bootstrap_servers: ['B.test, a.test']}}"))
                        .settings()
                        .secrets())
                .containsKey("password");
        assertThat(Draft.of(stored(), json("{kafka: {username: null, sasl_mechanism: null}}"))
                        .settings()
                        .secrets())
                .isEmpty();
        assertRefused(
                "secrets.password",
                () -> Draft.of(stored(), JSON.valueToTree(Map.of("tls", Map.of("ca", CERTIFICATE)))));
    }

    @Test
    void aWebhookThatRetriesEachMessageTakesAttemptsAndDelays() {
        Settings hook = Draft.of(null, json("""
                {name: 'n', type: 'webhook_out', stream: 'S', on_error: 'dead_letter', dead_letter_subject: 'dead',
                 secrets: {signing_secret: 'whsec_AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA'},
                 webhook: {url: 'https://a.test/x', concurrency: 2, max_attempts: 3, retry_delays: [' 90s', '1 Hour'], timeout: '5 minutes'}}""")).unsealed();
        assertThat(Draft.of(hook, json("{name: 'm'}")).settings().definition().webhook())
                .isEqualTo(new Definition.Webhook("https://a.test", 2, null, 3, List.of("1m30s", "1h"), "5m"));
        Map.of(
                        "max_attempts: 1", "max_attempts",
                        "max_attempts: 101", "max_attempts",
                        "retry_delays: ['10']", "retry_delays",
                        "retry_delays: ['999ms']", "retry_delays",
                        "retry_delays: ['61m']", "retry_delays",
                        "retry_delays: []", "retry_delays",
                        "timeout: '-1s'", "timeout",
                        "timeout: '301s'", "timeout",
                        "concurrency: 1", "max_attempts",
                        "concurrency: 1, max_attempts: null", "retry_delays")
                .forEach((change, field) ->
                        assertRefused("webhook." + field, () -> Draft.of(hook, json("{webhook: {" + change + "}}"))));
        Draft ordered = Draft.of(hook, json("{on_error: 'stall', webhook: {max_attempts: null, retry_delays: null}}"));
        assertThat(ordered.settings().definition().webhook())
                .isEqualTo(new Definition.Webhook("https://a.test", 2, null, 10, List.of("10s", "1m", "5m"), "5m"));
    }

    @Test
    void aWebhookOfAnEarlierReleaseGetsTheDefaults() {
        assertThat(ConnectorJson.MAPPER.convertValue(json("{origin: 'o', concurrency: 4}"), Definition.Webhook.class))
                .isEqualTo(new Definition.Webhook("o", 4, null, 10, List.of("10s", "1m", "5m"), "10s"));
    }

    @Test
    void aWebhookTakesAContentTypeAndASecondSigningSecret() {
        String secret = "whsec_" + "A".repeat(32);
        Settings hook = Draft.of(null, json("""
                {name: 'n', type: 'webhook_out', stream: 'S', secrets: {signing_secret: '@', second_signing_secret: ' @ '},
                 webhook: {url: 'https://a.test/x', content_type: ' text/plain; charset=utf-8 '}}""".replace("@", secret))).unsealed();
        assertThat(hook.definition().webhook().contentType()).isEqualTo("text/plain; charset=utf-8");
        assertThat(hook.secrets()).containsKey("second_signing_secret");
        assertThat(Draft.of(hook, json("{secrets: {second_signing_secret: null}}"))
                        .settings()
                        .secrets())
                .containsOnlyKeys("url", "signing_secret");
        assertRefused("webhook.content_type", () -> Draft.of(hook, json("{webhook: {content_type: 'json'}}")));
        assertRefused(
                "secrets.second_signing_secret",
                () -> Draft.of(hook, json("{secrets: {second_signing_secret: 'hush'}}")));
    }

    /** Stored secrets open only with this digest. */
    @Test
    void theDigestOfADestinationNeverChanges() {
        assertThat(stored().definition().destination())
                .isEqualTo("d3963b9a140ed55f5d6b0a3c5e9f24f7f1db2d24a57c96c533f70dede7a5c5b0");
    }

    @Test
    void pemTextIsRepairedOrRefused() {
        for (String pasted : List.of(
                "\uFEFF" + CERTIFICATE,
                CERTIFICATE.indent(4),
                CERTIFICATE.replace("\n", " "),
                CERTIFICATE.replace("\n", "\\n"))) {
            assertThat(PemText.certificates("ca", pasted)).isEqualTo(CERTIFICATE);
        }
        String saved = "# Our CA\r\n" + CERTIFICATE.replace("\n", "\r\n");
        assertThat(PemText.certificates("ca", saved)).isEqualTo(saved);
        assertRefused("ca", () -> PemText.certificates("ca", CERTIFICATE + CERTIFICATE.substring(0, 100)));
        assertRefused(
                "ca",
                () -> PemText.certificates("ca", CERTIFICATE + CERTIFICATE.replace("CERTIFICATE", "PRIVATE KEY")));
        assertRefused("key", () -> PemText.privateKey("key", CERTIFICATE));
    }

    @Test
    void aClientCertificateTakesOneKeyAndNoKeyComesWithoutIt() {
        String key = CERTIFICATE.replace("CERTIFICATE", "PRIVATE KEY");
        ObjectNode form = json(KAFKA);
        form.withObjectProperty("secrets").put("tls_key", key);
        assertRefused("secrets.tls_key", () -> Draft.of(null, form));

        form.putObject("tls").put("certificate", CERTIFICATE);
        assertThat(Draft.of(null, form).unsealed().definition().tls().certificate())
                .isEqualTo(CERTIFICATE);
        form.withObjectProperty("secrets").put("tls_key", key + key);
        assertRefused("secrets.tls_key", () -> Draft.of(null, form));
        assertRefused("ca", () -> PemText.certificates("ca", CERTIFICATE.replace("MIIB", "AAAA")));
    }

    @Test
    void anOutboundRabbitMqConnectorHasAnExchangeAndNoQueue() {
        String form = "{name: 'n', type: 'rabbitmq_out', stream: 'S', secrets: {password: 'hush'},"
                + " rabbitmq: {hosts: ['a.test'], username: 'app', exchange: 'e', routing_key: 'k'%s}}";

        assertThat(Draft.of(null, json(form.formatted("")))
                        .unsealed()
                        .definition()
                        .rabbitmq())
                .extracting(Definition.RabbitMq::exchange, Definition.RabbitMq::routingKey)
                .containsExactly("e", "k");
        assertRefused("rabbitmq.queue", () -> Draft.of(null, json(form.formatted(", queue: 'q'"))));
        assertRefused("rabbitmq.deduplicate", () -> Draft.of(null, json(form.formatted(", deduplicate: true"))));
    }

    private static void assertRefused(String field, Runnable call) {
        assertThatThrownBy(call::run).isInstanceOfSatisfying(ProblemException.class, problem -> {
            assertThat(problem.invalidParameters().getFirst().field()).isEqualTo(field);
            assertThat(problem.getMessage() + problem.invalidParameters()).doesNotContain("hush");
        });
    }

    private static Settings stored() {
        return Draft.of(null, json(KAFKA)).unsealed();
    }

    private static ObjectNode json(String text) {
        try {
            return (ObjectNode) JSON.readTree(text);
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
