package io.penstock.jetstream.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingMessage;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.account.Messages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageScanTest {

    private final TestingSimNode node = new TestingSimNode().start();
    private final List<byte[]> replies = new ArrayList<>();

    private record Reply(long next, long examined, long counted, List<Long> sequences) {}

    @BeforeEach
    void createWorkQueue() {
        node.createStream("S", "\"subjects\":[\"s.>\"],\"retention\":\"workqueue\"");
        node.client.subscribe(TestingMessage.MANAGEMENT_INBOX, m -> replies.add(Messages.payload(m)));
    }

    private Reply scan(String subject, long from, String options) {
        node.loop.runAll();
        node.send(
                "$JS.API.STREAM.MSG.GET.S",
                TestingMessage.MANAGEMENT_INBOX,
                "{\"seq\":" + from + ",\"next_by_subj\":\"" + subject + "\"}",
                "Penstock-Scan",
                "{" + options + "}");
        node.loop.runAll();
        ByteBuffer in = ByteBuffer.wrap(replies.getLast()).order(ByteOrder.LITTLE_ENDIAN);
        assertThat(in.get()).as(new String(in.array(), ISO_8859_1)).isEqualTo((byte) 1);
        Reply reply = new Reply(in.getLong(), in.getLong(), in.getLong(), new ArrayList<>());
        while (in.hasRemaining()) {
            reply.sequences().add(in.getLong());
            in.getLong();
            for (int block = 0; block < 3; block++) {
                in.get(new byte[in.getInt()]);
            }
        }
        return reply;
    }

    private static String any(String... texts) {
        return Stream.of(texts)
                .map(text -> '"' + Base64.getEncoder().encodeToString(text.getBytes(UTF_8)) + '"')
                .collect(Collectors.joining(",", "\"any\":[", "]"));
    }

    @Test
    void findsTextsInSubjectHeadersAndPayloadAndRemovesNothing() {
        node.send("s.a", null, "aab-17 ü");
        node.send("s.a", null, "a b-17");
        node.send("s.a", null, "x", "Order", "AB-17");
        node.send("s.AB-17", null, "x");
        node.send("s.a", null, "ab\r17 other");

        assertThat(scan(">", 1, "\"to\":5,\"limit\":9," + any("Ab-17")))
                .isEqualTo(new Reply(6, 5, 0, List.of(1L, 3L, 4L)));
        assertThat(scan("s.a", 1, "\"to\":5,\"limit\":9," + any("ü", "OTHER")).sequences())
                .containsExactly(1L, 5L);
        assertThat(node.api("STREAM.INFO.S", "").at("/state/messages").asInt()).isEqualTo(5);
    }

    @Test
    void stopsAtItsLimitOrCountsTheRestAndTellsGaps() {
        for (int i = 0; i < 10; i++) {
            node.send(i % 2 == 0 ? "s.odd.x" : "s.even.x", null, "x");
        }
        node.api("STREAM.MSG.DELETE.S", "{\"seq\":7}");

        assertThat(scan("s.odd.*", 1, "\"to\":10,\"limit\":2")).isEqualTo(new Reply(4, 3, 0, List.of(1L, 3L)));
        assertThat(scan("s.odd.*", 1, "\"to\":10,\"limit\":2,\"count\":true"))
                .isEqualTo(new Reply(11, 9, 2, List.of(1L, 3L)));
        assertThat(scan(">", 1, "\"to\":8,\"limit\":0,\"count\":true," + any("even")))
                .isEqualTo(new Reply(9, 7, 4, List.of()));
        assertThat(scan(">", 1, "\"to\":10,\"limit\":9,\"last_per_subject\":true")
                        .sequences())
                .containsExactly(9L, 10L);
    }

    @Test
    void oneRequestReadsAndReturnsBoundedBytes() {
        for (int i = 0; i < 140; i++) {
            node.send("s.a", null, "x".repeat(64 << 10));
            node.loop.runAll();
        }
        assertThat(scan(">", 1, "\"to\":140,\"limit\":999").sequences()).hasSize(8);
        Reply first = scan(">", 1, "\"to\":140,\"limit\":9," + any("absent"));
        assertThat(first.next()).isEqualTo(129);
        assertThat(scan(">", first.next(), "\"to\":140,\"limit\":9," + any("absent"))
                        .next())
                .isEqualTo(141);
    }

    @Test
    void aTenantsClientGetsTheOrdinaryAnswer() {
        node.publish("s.a", "x");
        assertThat(node.api("STREAM.MSG.GET.S", "{\"seq\":1}", "Penstock-Scan", "{\"to\":9,\"limit\":9}")
                        .at("/message/seq")
                        .asInt())
                .isEqualTo(1);
    }
}
