package io.penstock.broker.node;

import static io.penstock.broker.node.TestingHub.messages;
import static io.penstock.broker.node.TestingHub.sendAndEnd;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.broker.memory.MemoryShare;
import io.penstock.broker.testing.TestingSide;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Puts through a leaf link. The hub has bucket B, for which a subscriber stands. */
class LeafUploadsTest {
    @AutoClose
    private TestingHub hub;

    private RawClient leaf;

    @BeforeEach
    void start() throws Exception {
        hub = new TestingHub(1, options -> options);
        hub.node(0).accounts().addListener(new AccountListener() {
            @Override
            public void accountEnabled(String account, InternalClient client, JetStreamLimits limits) {}

            @Override
            public void accountDisabled(String account) {}

            @Override
            public StreamSubjects streamFor(String account, String subject) {
                return subject.startsWith("$O.B.") ? new StreamSubjects("OBJ_B", List.of("$O.B.>")) : null;
            }
        });
        leaf = hub.leaf(0, "a", "edge", "EDGE", "ack");
    }

    private static String publish(String subject, String payload) {
        return "LMSG %s ack %d\r\n%s\r\n".formatted(subject, payload.length(), payload);
    }

    /** The chunks are separated by commas. */
    private static String chunks(String bucket, String chunks) {
        return Stream.of(chunks.split(",", -1))
                .map(chunk -> publish("$O." + bucket + ".C.upload", chunk))
                .collect(Collectors.joining());
    }

    /** Describes the chunks aa, bb and c. */
    private static String description(String bucket, Base64.Encoder encoder) throws Exception {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest("aabbc".getBytes(UTF_8));
        return publish(
                "$O." + bucket + ".M.name",
                "{\"nuid\":\"upload\",\"chunks\":3,\"digest\":\"SHA-256=%s\"}"
                        .formatted(encoder.encodeToString(digest)));
    }

    private boolean passes(String lines) throws IOException {
        RawClient bucket = hub.client(0, "a", "$O.>");
        sendAndEnd(leaf, lines);
        return messages(bucket).getLast().contains(".M.name");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"bb,aa,c", "bb,bb,c", "bb,c,c", "bb,c", "aa,bb,bb,c"})
    void aDescriptionOfOtherChunksIsRefused(String sent) throws Exception {
        assertThat(passes(chunks("B", sent) + description("B", Base64.getUrlEncoder())))
                .isFalse();

        assertThat(leaf.until("in order")).contains("\"err_code\":10077");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {"aa,bb,c; true", "aa,bb,c; false", "aa,bb,c,; true"})
    void aWholePutPasses(String sent, boolean usual) throws Exception {
        Base64.Encoder encoder =
                usual ? Base64.getUrlEncoder() : Base64.getEncoder().withoutPadding();

        assertThat(passes(chunks("B", sent) + description("B", encoder))).isTrue();
    }

    @Test
    void aDescriptionWithoutChunksOnThisLinkPasses() throws Exception {
        RawClient foreign = hub.leaf(0, "b", "other", "OTHER");
        foreign.exchange(chunks("B", "wrong"));

        assertThat(passes(publish("$O.B.C.another", "x") + description("B", Base64.getUrlEncoder())))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"B, false, true", "B, true, false", "OWN, false, false"})
    void aLinkMarksADescriptionThatComesWithoutItsChunks(String name, boolean put, boolean marked) throws Exception {
        RawClient bucket = hub.client(0, "a", "$O.>");

        leaf.send((put ? chunks(name, "aa,bb,c") : "") + description(name, Base64.getUrlEncoder()));

        assertThat(bucket.until("SHA-256").contains("Penstock-Unchecked: true")).isEqualTo(marked);
    }

    @ParameterizedTest
    @CsvSource({"B, true", "OWN, false"})
    void aChunkForTheHubCarriesTheDigestSoFar(String name, boolean carries) throws Exception {
        RawClient bucket = hub.client(0, "a", "$O.>");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest("aabbend".getBytes(UTF_8));
        String header =
                "Penstock-Digest: " + Base64.getUrlEncoder().withoutPadding().encodeToString(digest);

        leaf.send(chunks(name, "aa,bb,end"));

        assertThat(bucket.until("\r\nend").contains(header)).isEqualTo(carries);
    }

    @Test
    void theEndOfAPutIntoTheEdgeSitesOwnBucketPasses() throws Exception {
        assertThat(passes(chunks("OWN", "c") + description("OWN", Base64.getUrlEncoder())))
                .isTrue();
    }

    @Test
    void aChunkThatMissesItsBucketGetsAnError() throws Exception {
        leaf.send(chunks("OWN", "aa"));
        leaf.send("LS+ ack.last\r\n" + chunks("B", "bb").replace(" ack ", " ack.last "));

        assertThat(leaf.until("10008")).contains("LMSG ack.last ").doesNotContain("LMSG ack ");
    }

    @Test
    void abandonedUploadsAreChargedUpToABound() throws Exception {
        MemoryShare memory = hub.account(0, "A").memory().subscriptions();
        long before = memory.charged();
        leaf.send("LS+ ack.last\r\n");

        abandon(10_000, 12_000);
        long full = memory.charged();
        abandon(12_000, 14_000);

        assertThat(full - before).isBetween(500_000L, 1_000_000L);
        assertThat(memory.charged()).isEqualTo(full);
        leaf.close();
        TestingSide.await("the link's memory", () -> memory.charged() < before);
    }

    /** Waits for the last chunk's error, because a hub that is behind with a link sends PONGs unasked. */
    private void abandon(int from, int to) throws IOException {
        leaf.send(IntStream.range(from, to)
                .mapToObj(upload -> publish("$O.OWN.C." + upload, "x"))
                .collect(Collectors.joining()));
        leaf.send(chunks("B", "x").replace(" ack ", " ack.last "));
        leaf.until("10008");
    }
}
