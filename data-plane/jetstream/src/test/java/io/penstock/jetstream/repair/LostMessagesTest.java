package io.penstock.jetstream.repair;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.storage.disk.TestingDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import org.junit.jupiter.api.Test;

/** A stream without replicas records what it cannot read as lost, shows that, and goes on. */
class LostMessagesTest {
    private final TestingDisk disk = new TestingDisk();

    private static String stream(String more) {
        return "{\"name\":\"S\",\"subjects\":[\"s.*\"],\"allow_direct\":true" + more + "}";
    }

    /** Ten messages and a consumer with a filter, then a clean stop. */
    private void fill(String more) throws Exception {
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.request("$JS.API.STREAM.CREATE.S", stream(more)).get("error"))
                    .isNull();
            server.request(
                    "$JS.API.CONSUMER.CREATE.S.c",
                    "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\","
                            + "\"filter_subject\":\"s.a\"}}");
            for (int i = 1; i <= 10; i++) {
                server.request("s.a", "<" + i + ">");
            }
        }
    }

    private Path segment() {
        return disk.files().stream()
                .filter(f -> f.toString().endsWith(".seg"))
                .findFirst()
                .orElseThrow();
    }

    private int offset(int sequence) {
        return new String(disk.bytes(segment()), ISO_8859_1).indexOf("<" + sequence + ">");
    }

    private void flip(int sequence) {
        byte[] bytes = disk.bytes(segment());
        bytes[offset(sequence) + 1] ^= 64;
        disk.overwrite(segment(), bytes);
    }

    private static JsonNode state(TestingServer server) throws InterruptedException {
        return server.request("$JS.API.STREAM.INFO.S", "").get("state");
    }

    private static JsonNode get(TestingServer server, int sequence) throws InterruptedException {
        return server.request("$JS.API.STREAM.MSG.GET.S", "{\"seq\":" + sequence + "}");
    }

    private static String pull(TestingServer server, int count) throws InterruptedException {
        BlockingQueue<Message> replies = server.send("$JS.API.CONSUMER.MSG.NEXT.S.c", Integer.toString(count));
        List<String> payloads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            payloads.add(TestingServer.next(replies).payload());
        }
        return String.join("", payloads);
    }

    private static int numPending(TestingServer server) throws InterruptedException {
        return server.request("$JS.API.CONSUMER.INFO.S.c", "")
                .get("num_pending")
                .asInt();
    }

    @Test
    void messagesBeyondTheEndOfAShortFileAreLostAtTheStartAndStayListed() throws Exception {
        fill("");
        disk.overwrite(segment(), Arrays.copyOf(disk.bytes(segment()), offset(5)));
        try (TestingServer server = new TestingServer(disk)) {
            TestingServer.await(() -> state(server).has("lost"));
            assertThat(state(server).get("messages").asInt()).isEqualTo(4);
            assertThat(state(server).get("bytes").asInt()).isEqualTo(4 * 36);
            assertThat(state(server).get("lost")).hasToString("{\"msgs\":[5,6,7,8,9,10],\"bytes\":217}");
            assertThat(Answers.error(get(server, 7))).isEqualTo(10037);
            assertThat(pull(server, 4)).isEqualTo("<1><2><3><4>");
            assertThat(numPending(server)).isZero();
            assertThat(server.jetStream.failedStream()).contains("'A > S' has lost 6 messages");
            assertThat(server.request("s.a", "<11>").get("seq").asInt()).isEqualTo(11);
            assertThat(pull(server, 1)).isEqualTo("<11>");
        }
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(state(server).at("/lost/msgs")).hasSize(6);
            assertThat(state(server).get("messages").asInt()).isEqualTo(5);
            TestingServer.await(() -> server.jetStream.failedStream() == null);
            server.request("$JS.API.STREAM.PURGE.S", "");
            assertThat(state(server).has("lost")).isFalse();
        }
    }

    @Test
    void aConsumerGoesOnBehindAFlippedBit() throws Exception {
        fill("");
        flip(3);
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(pull(server, 9)).isEqualTo("<1><2><4><5><6><7><8><9><10>");
            assertThat(numPending(server)).isZero();
            assertThat(state(server).at("/lost/msgs")).hasToString("[3]");
            assertThat(server.jetStream.failedStream()).contains("has lost 1 messages");
        }
    }

    @Test
    void theGetThatFindsDamageNamesItAndLaterOnesFindNoMessage() throws Exception {
        fill("");
        flip(3);
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(get(server, 3).at("/error/description").asText()).isEqualTo("message 3 is damaged in storage");
            TestingServer.await(() -> Answers.error(get(server, 3)) == 10037);
        }
        flip(6);
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(TestingServer.next(server.send("$JS.API.DIRECT.GET.S", "{\"seq\":6}"))
                            .status())
                    .isEqualTo("500 message 6 is damaged in storage");
        }
    }

    @Test
    void aSearchByTimeThatEndsAtDamageFailsUntilTheLossIsRecorded() throws Exception {
        fill("");
        flip(1);
        String create = "$JS.API.CONSUMER.CREATE.S.t";
        String config = """
                {"stream_name":"S","config":{"deliver_policy":"by_start_time","opt_start_time":"1971-01-01T00:00:00Z"}}""";
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.request(create, config).at("/error/description").asText())
                    .isEqualTo("message 1 is damaged in storage");
            TestingServer.await(() -> state(server).has("lost"));
            assertThat(Answers.error(server.request(create, config))).isZero();
        }
        flip(2);
        try (TestingServer server = new TestingServer(disk)) {
            String get = "{\"multi_last\":[\"s.a\"],\"up_to_time\":\"1971-01-01T00:00:00Z\"}";
            assertThat(TestingServer.next(server.send("$JS.API.DIRECT.GET.S", get))
                            .status())
                    .isEqualTo("500 message 2 is damaged in storage");
        }
    }

    @Test
    void aReadErrorShowsUntilTheReadSucceedsAndLosesNothing() throws Exception {
        fill("");
        try (TestingServer server = new TestingServer(disk)) {
            disk.failReads(segment(), offset(3));
            assertThat(pull(server, 2)).isEqualTo("<1><2>");
            assertThat(Answers.error(get(server, 3))).isEqualTo(10051);
            assertThat(Answers.error(get(server, 4))).isZero();
            assertThat(server.jetStream.failedStream())
                    .contains("'A > S' has a read error", segment().toString(), "Input/output error");

            disk.allowReads();
            assertThat(pull(server, 8)).isEqualTo("<3><4><5><6><7><8><9><10>");
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(state(server).get("messages").asInt()).isEqualTo(10);
            assertThat(state(server).has("lost")).isFalse();
        }
    }

    @Test
    void aPassingReadErrorLeavesHealthWithoutAnotherGet() throws Exception {
        fill("");
        try (TestingServer server = new TestingServer(disk)) {
            disk.failReads(segment(), offset(3));
            assertThat(Answers.error(get(server, 3))).isEqualTo(10051);
            disk.allowReads();
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(Answers.error(get(server, 3))).isZero();
        }
    }

    @Test
    void aGetNamesAReadError() throws Exception {
        fill("");
        try (TestingServer server = new TestingServer(disk)) {
            disk.failReads(segment(), offset(3));
            String text = "message cannot be read from storage: disk read error";
            assertThat(get(server, 3).at("/error/description").asText()).isEqualTo(text);
            assertThat(TestingServer.next(server.send("$JS.API.DIRECT.GET.S", "{\"seq\":3}"))
                            .status())
                    .isEqualTo("500 " + text);
        }
    }

    @Test
    void aPurgeOfTheAccountDeletesItsStreamThatCannotBeOpened() throws Exception {
        fill("");
        destroyManifests();
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.purgeAccount("B").path("initiated").asBoolean()).isTrue();
            assertThat(server.jetStream.failedStream()).contains("could not be recovered");
            assertThat(server.purgeAccount("A").path("initiated").asBoolean()).isTrue();
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(disk.files()).noneMatch(file -> file.toString().endsWith(".seg"));
        }
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.jetStream.failedStream()).isNull();
        }
    }

    private void destroyManifests() {
        disk.files().stream()
                .filter(file -> file.getFileName().toString().startsWith("manifest"))
                .forEach(file -> disk.overwrite(file, new byte[40]));
    }

    @Test
    void aLimitRemovesADamagedMessageWithoutStoppingTheStream() throws Exception {
        fill(",\"max_msgs\":10");
        flip(1);
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(numPending(server)).isEqualTo(10);
            assertThat(server.request("s.b", "<11>").path("seq").asInt()).isEqualTo(11);
            assertThat(numPending(server)).isEqualTo(9);
        }
    }

    @Test
    void expiryPassesADamagedMessage() throws Exception {
        fill("");
        flip(4);
        try (TestingServer server = new TestingServer(disk)) {
            String update = stream(",\"max_age\":100000000,\"duplicate_window\":100000000");
            assertThat(server.request("$JS.API.STREAM.UPDATE.S", update).get("error"))
                    .isNull();
            TestingServer.await(() -> state(server).get("messages").asInt() == 0);
            assertThat(server.request("s.a", "<11>").path("seq").asInt()).isEqualTo(11);
        }
    }

    @Test
    void aStreamThatCannotBeOpenedShowsInHealthAndKeepsItsNameUntilItIsDeleted() throws Exception {
        fill("");
        destroyManifests();
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.jetStream.failedStream()).contains("'A > S' could not be recovered");
            assertThat(Answers.error(server.request("$JS.API.STREAM.CREATE.S", stream(""))))
                    .isEqualTo(10194);
            assertThat(server.request("$JS.API.STREAM.DELETE.S", "").get("error"))
                    .isNull();
            assertThat(server.jetStream.failedStream()).isNull();
            assertThat(server.request("$JS.API.STREAM.CREATE.S", stream("")).get("error"))
                    .isNull();
            assertThat(segment().toString()).contains(".quarantine");
        }
    }

    @Test
    void healthAlsoClearsForANameThatItsDirectoryEscapes() throws Exception {
        String config = "{\"name\":\"a:b+c\",\"subjects\":[\"s.>\"]}";
        try (TestingServer server = new TestingServer(disk)) {
            server.request("$JS.API.STREAM.CREATE.a:b+c", config);
            server.request("s.a", "one");
        }
        destroyManifests();
        try (TestingServer server = new TestingServer(disk)) {
            assertThat(server.jetStream.failedStream()).contains("'A > a:b+c'", "could not be recovered");
            server.request("$JS.API.STREAM.DELETE.a:b+c", "");
            assertThat(server.jetStream.failedStream()).isNull();
        }
    }
}
