package io.penstock.jetstream.stream.publish;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A put that fails leaves a whole object, the earlier or the new one. The puts are pipelined, as those of nats.go. */
class FailedPutTest {
    private static final String[] ROLLUP = {"Nats-Rollup", "sub"};
    private static final String CHUNK = "x".repeat(1000);

    private final TestingSimNode node = new TestingSimNode().start();
    private final Inbox acks = node.inbox();

    private void createWithAnObject(String limit) {
        node.createStream("OBJ_B", "\"subjects\":[\"$O.B.>\"],\"allow_rollup_hdrs\":true,\"discard\":\"new\"" + limit);
        node.publish("$O.B.C.old", "earlier");
        node.publish("$O.B.M.o", description("old", 1), ROLLUP);
    }

    private static String description(String nuid, int chunks) {
        return "{\"name\":\"o\",\"nuid\":\"%s\",\"chunks\":%d}".formatted(nuid, chunks);
    }

    private void sendChunks(int chunks) {
        for (int i = 0; i < chunks; i++) {
            node.send("$O.B.C.new", acks.subject, CHUNK);
        }
    }

    private JsonNode describe(int chunks) {
        return node.publish("$O.B.M.o", description("new", chunks), ROLLUP);
    }

    private int purge(String nuid) {
        return node.api("STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.C." + nuid + "\"}")
                .at("/error/err_code")
                .asInt();
    }

    private void assertEarlierStays() {
        assertThat(purge("new")).isZero();
        assertThat(node.payloads("OBJ_B")).containsExactly("earlier", description("old", 1));
    }

    @ParameterizedTest
    @CsvSource({
        "max_bytes, 2900, false, maximum bytes exceeded",
        "max_bytes, 2900, true, maximum bytes exceeded",
        "max_msgs, 4, false, maximum messages exceeded",
        "max_msg_size, 500, false, message size exceeds maximum allowed"
    })
    void anOverwriteThatMeetsALimitKeepsTheEarlierObject(String limit, int value, boolean answered, String cause) {
        createWithAnObject(",\"%s\":%d".formatted(limit, value));

        sendChunks(3);
        if (answered) {
            node.loop.runAll();
        }

        assertThat(describe(3).at("/error/description").asText()).isEqualTo(cause);
        assertEarlierStays();
    }

    @Test
    void anOverwriteWithALostChunkKeepsTheEarlierObject() {
        createWithAnObject("");

        sendChunks(2);

        assertThat(describe(3).at("/error/err_code").asInt()).isEqualTo(10077);
        assertEarlierStays();
    }

    @Test
    void anOverwriteThatFitsReplacesTheObject() {
        createWithAnObject(",\"max_bytes\":3500");

        sendChunks(3);

        assertThat(describe(3).has("error")).isFalse();
        assertThat(purge("old")).isZero();
        assertThat(node.payloads("OBJ_B")).containsExactly(CHUNK, CHUNK, CHUNK, description("new", 3));
        assertThat(node.stream("OBJ_B").ingest().bytes()).isZero();
    }

    @Test
    void aClientThatMissedTheAcknowledgementCannotPurgeItsObjectUntilItDeletesIt() {
        createWithAnObject("");
        sendChunks(1);
        node.publish("$O.B.M.other", "{\"name\":\"other\"}", ROLLUP);
        describe(1);
        node.crash();

        assertThat(purge("new")).isEqualTo(10110);
        assertThat(node.payloads("OBJ_B")).containsExactly(CHUNK, "{\"name\":\"other\"}", description("new", 1));

        node.publish("$O.B.M.o", "{\"name\":\"o\",\"nuid\":\"new\",\"chunks\":0,\"deleted\":true}", ROLLUP);
        assertThat(purge("new")).isZero();
        assertThat(node.payloads("OBJ_B")).doesNotContain(CHUNK);
    }

    @Test
    void aRefusedPurgeOfARenamedOrUpdatedObjectRemovesNothing() {
        createWithAnObject("");
        node.publish("$O.B.M.o", description("old", 1), ROLLUP);
        node.publish("$O.B.M.renamed", description("old", 1), ROLLUP);

        assertThat(purge("old")).isEqualTo(10110);

        assertThat(node.payloads("OBJ_B")).contains("earlier");
    }

    /** A rename by nats.net keeps the description of the former name. */
    @ParameterizedTest
    @CsvSource({"true", "false"})
    void anObjectThatNatsNetHasRenamedCanBeDeletedOrReplaced(boolean deleted) {
        createWithAnObject("");
        node.publish("$O.B.M.renamed", description("old", 1), ROLLUP);
        sendChunks(1);

        String next = deleted ? "{\"nuid\":\"old\",\"deleted\":true}" : description("new", 1);
        node.publish("$O.B.M.renamed", next, ROLLUP);

        assertThat(purge("old")).isZero();
        assertThat(node.payloads("OBJ_B")).doesNotContain("earlier");
    }

    @ParameterizedTest
    @CsvSource({"0, true", "300, true", "300, false"})
    void replacedChunksStayWhileAnotherDescriptionNamesThem(int between, boolean renamed) {
        createWithAnObject("");
        for (int i = 0; i < between; i++) {
            node.publish("$O.B.M.other" + i, "{}", ROLLUP);
        }
        if (renamed) {
            node.publish("$O.B.M.renamed", description("old", 1), ROLLUP);
        }
        sendChunks(1);
        describe(1);

        assertThat(purge("new")).isEqualTo(10110);

        assertThat(node.payloads("OBJ_B").contains("earlier")).isEqualTo(renamed);
    }

    private JsonNode describeAlone(String name, String nuid, String digest) {
        String description = "{\"nuid\":\"%s\",\"chunks\":1,\"digest\":\"SHA-256=%s=\"}".formatted(nuid, digest);
        return node.publish("$O.B.M." + name, description, "Nats-Rollup", "sub", "Penstock-Unchecked", "true");
    }

    @Test
    void aDescriptionThatCameAloneOnALeafLinkMustHaveTheDigestOfTheChunks() {
        createWithAnObject("");
        node.publish("$O.B.C.new", "chunk", "Penstock-Digest", "sent");
        node.api("STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.M.other\"}");

        assertThat(describeAlone("o", "new", "meant").at("/error/description").asText())
                .contains("leaf link broke");
        assertThat(node.payloads("OBJ_B")).containsExactly("earlier", description("old", 1), "chunk");
        assertThat(describeAlone("o", "new", "sent").has("error")).isFalse();
    }

    @Test
    void aDescriptionThatFollowsItsChunksAtOnceOnAnotherLeafLinkIsCheckedToo() {
        createWithAnObject("");
        node.send("$O.B.C.new", acks.subject, CHUNK, "Penstock-Digest", "sent");

        assertThat(describeAlone("o", "new", "meant").at("/error/description").asText())
                .contains("leaf link broke");
        assertEarlierStays();
    }

    @Test
    void aChunkOfTheLargestSizeIsStoredWithoutItsLinksDigest() {
        createWithAnObject(",\"max_msg_size\":" + CHUNK.length());

        assertThat(node.publish("$O.B.C.new", CHUNK, "Penstock-Digest", "sent").has("error"))
                .isFalse();
        assertThat(describeAlone("o", "new", "meant").at("/error/description").asText())
                .contains("leaf link broke");
        assertThat(describe(1).has("error")).isFalse();
    }

    /** nats.rs renames in this order. */
    @Test
    void aRenameOverALeafLinkMayPurgeTheFormerNameFirst() {
        createWithAnObject("");
        String[] unchecked = {"Nats-Rollup", "sub", "Penstock-Unchecked", "true"};
        node.api("STREAM.PURGE.OBJ_B", "{\"filter\":\"$O.B.M.o\"}");

        JsonNode renamed = node.publish("$O.B.M.renamed", description("old", 1), unchecked);

        assertThat(renamed.has("error")).isFalse();
        assertThat(node.payloads("OBJ_B")).containsExactly("earlier", description("old", 1));
    }

    @Test
    void metadataChangesTwiceOverALeafLinkInABusyBucket() {
        createWithAnObject("");
        for (int i = 0; i < 300; i++) {
            node.publish("$O.B.M.other" + i, "{}", ROLLUP);
        }
        for (int update = 0; update < 2; update++) {
            JsonNode ack =
                    node.publish("$O.B.M.o", description("old", 1), "Nats-Rollup", "sub", "Penstock-Unchecked", "true");
            assertThat(ack.has("error")).isFalse();
        }
    }

    @Test
    void theChunksOfAnObjectThatIsNotWholeCanBePurged() {
        createWithAnObject("");
        sendChunks(2);
        describe(2);
        node.api("STREAM.MSG.DELETE.OBJ_B", "{\"seq\":3}");

        assertThat(purge("new")).isZero();

        assertThat(node.payloads("OBJ_B")).contains("earlier").doesNotContain(CHUNK);
    }

    @ParameterizedTest
    @CsvSource({"$O.B.>", "$O.B.C.*", "$O.B.M.o", "$O.other.C.old"})
    void aPublishersOwnHeaderCannotWidenThePurge(String replaced) {
        createWithAnObject("");
        sendChunks(1);
        node.publish("$O.B.M.second", description("new", 1), "Penstock-Replaces", replaced);

        assertThat(purge("new")).isEqualTo(10110);

        assertThat(node.payloads("OBJ_B")).hasSize(4);
    }

    @Test
    void aDescriptionThatJustFitsReplacesTheObject() {
        int size = description("new", 1).length() + "NATS/1.0\r\nNats-Rollup: sub\r\n\r\n".length();
        createWithAnObject(",\"max_msg_size\":" + size);
        node.publish("$O.B.C.new", "later");

        assertThat(describe(1).has("error")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aPurgeThatMeetsItsDescriptionLeavesOneWholeObject(boolean purgeFirst) {
        createWithAnObject("");
        sendChunks(1);
        node.loop.runAll();

        List<Runnable> sends = List.of(
                () -> node.send("$JS.API.STREAM.PURGE.OBJ_B", acks.subject, "{\"filter\":\"$O.B.C.new\"}"),
                () -> node.send("$O.B.M.o", acks.subject, description("new", 1), ROLLUP));
        (purgeFirst ? sends : sends.reversed()).forEach(Runnable::run);
        node.loop.runAll();

        assertThat(node.payloads("OBJ_B"))
                .isIn(List.of("earlier", description("old", 1)), List.of(CHUNK, description("new", 1)));
    }
}
