package io.penstock.jetstream.backup;

import static io.penstock.jetstream.TestingWorker.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.internal.StreamSubjects;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.RestoredStream;
import io.penstock.jetstream.stream.OptionalStateTest;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** S republishes into T, which is away while S stores three messages and is backed up. S keeps only the last. */
class UnconfirmedTest {
    private static final StreamSubjects TARGET = new StreamSubjects("T", List.of("T"));

    private final TestingSimNode restored = new TestingSimNode().start();

    private void backUpAndRestore(Map<String, String> metadata) throws IOException, InterruptedException {
        TestingSimNode node = new TestingSimNode().start();
        node.client.taker = TARGET;
        node.createStream("S", "\"max_msgs_per_subject\":1,\"republish\":{\"src\":\"S\",\"dest\":\"T\"}");
        List.of("1", "2", "3").forEach(payload -> node.publish("S", payload, "Trace", payload));
        StreamConfig config = node.stream("S").machine().config().toBuilder()
                .metadata(metadata)
                .build();
        ByteWriter messages = new ByteWriter(64);
        byte[] end = TestingArchives.read(OptionalStateTest.backUp(node, "S"), config, node.loop.now(), messages);

        GroupContext group = restored.engine.context();
        byte[] creation = RestoredStream.creation("A", JetStreamJson.write(config), restored.loop.now());
        group.propose(RecordType.STREAM_CREATE, 0, creation, Waiter.NOBODY);
        restored.loop.runAll();
        long id = group.streams().all().iterator().next().id();
        group.propose(RecordType.IMPORT, id, messages.toBytes(), Waiter.NOBODY);
        group.propose(RecordType.IMPORT_END, id, end, Waiter.NOBODY);
        // The restart makes the node serve the stream.
        restored.loop.runAll();
        restored.crash();
        restored.loop.advance(5 * SECOND);
    }

    private List<String> createReceiverAndPublish() {
        restored.createStream("T", "\"subjects\":[\"T\"]");
        restored.client.taker = TARGET;
        restored.publish("S", "4");
        restored.loop.advance(5 * SECOND);
        return restored.payloads("T");
    }

    @Test
    void aRestoreOfTheWholeAccountGivesTheReceiverWhatItLackedOnceItIsBack() throws Exception {
        backUpAndRestore(Map.of(RestoredStream.AWAITS_RESTORE, "true"));
        assertThat(createReceiverAndPublish()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void aStreamThatIsRestoredAloneRepublishesNothingAgain() throws Exception {
        restored.client.taker = TARGET;
        backUpAndRestore(Map.of());
        assertThat(createReceiverAndPublish()).containsExactly("4");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'seq':1,'subject':'a'",
                "'seq':4,'subject':'a'",
                "'seq':2,'subject':'a b'",
                "'seq':2,'subject':'a','body':'!'",
                "'seq':2,'subject':'a','hdr_len':1",
                "'seq':2,'subject':'a','hdr_len':1,'body':'YQ=='"
            })
    void refusesAnEditedMessage(String fields) throws IOException {
        assertThat(Unconfirmed.read(holding("'seq':2,'subject':'a'"), 3).held()).hasSize(1);
        assertThatThrownBy(() -> Unconfirmed.read(holding(fields), 3)).isInstanceOf(ArchiveException.class);
    }

    private static JsonNode holding(String fields) throws IOException {
        String text = "{'confirmed':1,'held':[{'time':1,'previous':0,'hdr_len':0," + fields + "}]}";
        return new ObjectMapper().readTree(text.replace('\'', '"'));
    }
}
