package io.penstock.server.stream;

import static io.penstock.server.TestingClient.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.schema.Binding;
import io.penstock.schema.Bundle;
import io.penstock.schema.Definition;
import io.penstock.schema.SchemaType;
import io.penstock.schema.Version;
import io.penstock.server.TestingCli;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Schema enforcement on a real node, without a control plane. */
@Tag("wire")
class SchemasWireTest {
    private static final String CONFIGURATION = """
        http: "127.0.0.1:-1"
        jetstream { store_dir: "%s" }
        mqtt { listen: "127.0.0.1:-1" }
        accounts {
          A { jetstream: enabled, users: [{user: a, password: a}] }
          B { jetstream: enabled, users: [{user: b, password: b}] }
        }
        """;
    private static final String INTEGERS = "{'type':'integer'}";

    @TempDir
    private static Path directory;

    private static TestingNodeProcess node;
    private static TestingClient a;
    private static TestingClient b;

    @BeforeAll
    static void start() throws Exception {
        node = TestingProgram.OURS.start(directory, CONFIGURATION.formatted(directory));
        a = TestingClient.connect(node, "a");
        b = TestingClient.connect(node, "b");
    }

    @AfterAll
    static void stop() {
        node.close();
        a.close();
        b.close();
    }

    private static void bind(TestingClient client, String stream, SchemaType type, String schema) {
        Bundle bundle = new Bundle(
                List.of(new Binding(">", "n", Binding.LATEST, null, Binding.Framing.PLAIN, Binding.Mode.REJECT)),
                List.of(new Version("n", 1, 1)),
                Map.of(1, new Definition(type, schema.replace('\'', '"'), List.of())));
        client.stream(stream, "'storage':'file'");
        client.require(
                "STREAM.SCHEMAS.SET." + stream,
                "{'generation':1,'bundle':" + new String(bundle.encode(), StandardCharsets.UTF_8) + "}");
    }

    private static String publish(String subject, String payload) {
        return a.request(subject, null, payload, PATIENCE).toString();
    }

    @Test
    void tellsAnMqttDeviceThatItsPayloadIsInvalid() throws IOException {
        bind(a, "HEAT", SchemaType.JSON, INTEGERS);
        try (MqttWireClient device = MqttWireClient.connect(
                node.port("mqtt"), Connect.of(MqttWireClient.V5, "press").login("a", "a"))) {
            assertThat(device.publish("HEAT", "warm", 1)).isEqualTo(0x99);
            assertThat(device.publish("HEAT", "warm", 2)).isEqualTo(0x99);
            assertThat(device.publish("HEAT", "71", 2)).isZero();
        }
        assertThat(publish("HEAT", "72")).contains("\"seq\":2");
    }

    @Test
    void checksAvroAndProtobufAndCountsInMetrics() throws Exception {
        FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setSyntax("proto3");
        file.addMessageTypeBuilder()
                .setName("M")
                .addFieldBuilder()
                .setName("id")
                .setNumber(1)
                .setType(FieldDescriptorProto.Type.TYPE_INT32);
        bind(
                a,
                "PROTO",
                SchemaType.PROTOBUF,
                Base64.getEncoder().encodeToString(file.build().toByteArray()));
        bind(a, "AVRO", SchemaType.AVRO, "'string'");

        assertThat(List.of(publish("PROTO", "\010\001"), publish("AVRO", "\004hi")))
                .allMatch(ack -> ack.contains("\"seq\":1"));
        assertThat(List.of(publish("PROTO", "\020\001"), publish("AVRO", "\002hi")))
                .allMatch(ack -> ack.contains("19001"));
        assertThat(node.get("metrics").body())
                .contains("penstock_stream_schema_rejected_total{account=\"A\",stream=\"AVRO\"} 1");
    }

    @Test
    void refusesACostlyMessageWhileAnotherAccountGoesOnAndSeesNothing() throws Exception {
        String branch = "{'type':'array','items':{'$ref':'#'}}";
        bind(a, "COSTLY", SchemaType.JSON, "{'anyOf':[" + branch + "," + branch + "]}");
        bind(b, "QUIET", SchemaType.JSON, INTEGERS);
        Subscription advisories = b.nats().subscribe("$JS.EVENT.ADVISORY.STREAM.SCHEMA_VIOLATION.*");
        b.nats().flush(PATIENCE);
        byte[] nested = ("[".repeat(23) + "1" + "]".repeat(23)).getBytes(StandardCharsets.UTF_8);
        List<CompletableFuture<Message>> answers = Stream.generate(
                        () -> a.nats().requestWithTimeout("COSTLY", nested, PATIENCE))
                .limit(3)
                .toList();
        b.publish("QUIET", 1, 2_000);

        assertThat(answers).map(answer -> TestingClient.text(answer.join())).allMatch(ack -> ack.contains("19003"));
        assertThat(b.texts("QUIET", 2_000)).isEqualTo(TestingClient.numbers(1, 2_000));
        assertThat(b.ask("STREAM.SCHEMAS.GET.COSTLY", "").toString()).contains("10059");
        assertThat(b.ask("STREAM.SCHEMAS.SET.COSTLY", "{'generation':2}").toString())
                .contains("10059");
        b.request("QUIET", null, "x", PATIENCE);
        assertThat(advisories.nextMessage(PATIENCE).getSubject()).endsWith(".QUIET");
    }

    @Test
    void aTraceShowsTheViolationWithoutCountingIt() throws Exception {
        bind(a, "TRACED", SchemaType.JSON, INTEGERS);
        Subscription trace = a.nats().subscribe("trace");
        a.nats()
                .publish(
                        "TRACED",
                        new Headers().put("Nats-Trace-Dest", "trace").put("Nats-Trace-Only", "true"),
                        new byte[] {'x'});

        assertThat(TestingClient.text(trace.nextMessage(PATIENCE))).contains("schema violation");
        assertThat(a.require("STREAM.STATUS.TRACED", "").at("/schemas/rejected").asText())
                .isEqualTo("0");
    }

    @Test
    void aRestoredStreamEnforcesItsSchemas() throws Exception {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        bind(a, "SAVED", SchemaType.JSON, INTEGERS);
        a.publish("SAVED", 1, 3);
        String schemas = a.require("STREAM.SCHEMAS.GET.SAVED", "").toString();
        String backup = directory.resolve("backup").toString();
        cli("backup", "SAVED", backup);
        a.require("STREAM.DELETE.SAVED", "");
        cli("restore", backup);

        assertThat(a.require("STREAM.SCHEMAS.GET.SAVED", "")).hasToString(schemas);
        assertThat(publish("SAVED", "x")).contains("19001");
        assertThat(publish("SAVED", "4")).contains("\"seq\":4");
    }

    private static void cli(String... arguments) throws IOException, InterruptedException {
        new TestingCli("--timeout=60s", "--server=nats://a:a@127.0.0.1:" + node.port("nats"), "stream")
                .run(0, arguments);
    }
}
