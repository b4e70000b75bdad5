package io.penstock.connectors.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.ConnectorException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StreamReaderTest {
    private static final Place PLACE = Place.named("topic");

    private final TestingNats nats = new TestingNats();

    @AutoClose
    private StreamReader reader;

    private List<OutboundMessage> pull(int max) throws InterruptedException {
        if (reader == null) {
            reader = StreamReader.open(nats.context());
        }
        return reader.pull(max, Duration.ZERO);
    }

    private void store(int count) {
        for (int i = 0; i < count; i++) {
            nats.store("a", "x");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            CONSUMER.INFO   | {'error':{'code':404,'err_code':10014}}                  | was deleted
            CONSUMER.INFO   | {'config':{'ack_policy':'all'}}                          | ack policy explicit
            CONSUMER.INFO   | {'config':{'ack_policy':'explicit','headers_only':true}} | headers_only off
            CONSUMER.INFO   | {'config':{'ack_policy':'explicit','max_deliver':1}}     | no max_deliver
            CONSUMER.INFO   | {'config':{'ack_policy':'explicit'}}                     | a dead-letter subject
            CONSUMER.STATUS | {'stall_reason':'dead_letter_refused','stall_detail':'full'} | cannot be stored: full
            STREAM.INFO     | {'created':'2026-01-01T00:00:00Z','superseded_by':{'stream':'M'}} | promoted mirror M
            """)
    void stallsRatherThanLoseMessages(String request, String answer, String reason) {
        nats.onError = Definition.OnError.DEAD_LETTER;
        nats.answers.put(request, answer);
        assertThatThrownBy(() -> pull(1))
                .hasMessageContaining(reason)
                .hasFieldOrPropertyWithValue("kind", ConnectorException.Kind.STALL);
    }

    @Test
    void acknowledgesWhatAPredecessorSentAndEachOtherMessageOnce() throws Exception {
        reader = StreamReader.open(nats.context());
        reader.takeOver(new SentBatch(Set.of(new MessageKey(1, 0), new MessageKey(3, 0)), 2000));
        store(4);
        List<OutboundMessage> fresh = pull(3);
        assertThat(fresh).extracting(message -> message.key().sequence()).containsExactly(2L, 3L);
        assertThat(nats.progress.lag).isEqualTo(2);
        reader.ack(List.of(fresh.getLast(), fresh.getLast()));
        assertThat(nats.acks).containsExactly("1", "3");
        assertThat(reader.unsettled()).containsExactly(fresh.getFirst());
    }

    @Test
    void refusesToPassADeliveryThatItDidNotGet() throws Exception {
        pull(1);
        store(2);
        try (StreamReader other = StreamReader.open(nats.context())) {
            assertThat(other.pull(1, Duration.ZERO)).hasSize(1);
        }
        assertThatThrownBy(() -> pull(1)).hasMessageContaining("A delivery was lost");
    }

    @Test
    void aRejectedMessageStallsUntilItIsSkipped() throws Exception {
        store(1);
        OutboundMessage message = pull(1).getFirst();
        assertThatThrownBy(() -> reader.reject(message, "no"))
                .extracting("kind", "position")
                .containsExactly(ConnectorException.Kind.STALL, message.id());
        assertThat(nats.acks).isEmpty();
        nats.progress.savePositions(Map.of(Positions.SKIP, message.id()));
        reader.reject(message, "no");
        assertThat(nats.acks).containsExactly("1");
        assertThat(nats.progress.skipped).hasValue(1);
    }

    @ParameterizedTest
    @CsvSource({"limits, 2", "workqueue, '2 +TERM it would loop'"})
    void skipsLoopsButLetsNoWorkQueueDeleteItsOnlyCopy(String retention, String ack) throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        nats.answers.put(
                "STREAM.INFO", TestingNats.STREAM.replace("'storage'", "'retention':'" + retention + "','storage'"));
        byte[] payload = {'x'};
        String via = Header.VIA + ": " + Loops.viaEntry("id", "c1", PLACE, "a", payload);
        for (Place source : List.of(PLACE, Place.named("other"))) {
            nats.store("a", "x", via, Header.ORIGIN + ": " + Loops.origin(source, "a", Loops.checksum(payload)));
        }
        store(1);
        OutboundMessage last = pull(3).getLast();
        assertThat(reader.skipLoops(PLACE)).containsExactly(last);
        assertThat(nats.acks).hasSize(2).startsWith("1").last().asString().startsWith(ack);
    }

    @Test
    void aPauseEndsTheRunIfAHeldMessageOrTheStreamIsGone() throws Exception {
        ConnectorException failure = ConnectorException.retry(Cause.DESTINATION, "down");
        store(1);
        pull(1);
        assertThatThrownBy(() -> reader.pause(failure, Duration.ZERO)).isSameAs(failure);
        nats.answers.put("CONSUMER.INFO", "{'num_ack_pending':1,'num_pending':4," + TestingNats.CONSUMER.substring(1));
        reader.pause(failure, Duration.ZERO);
        assertThat(nats.progress.lag).isEqualTo(5);
        assertThat(nats.progress.failure).isSameAs(failure);
        nats.answers.put("STREAM.INFO", TestingNats.STREAM.replace("2026", "2027"));
        assertThatThrownBy(() -> reader.pause(failure, Duration.ZERO)).hasMessageContaining("created again");
    }
}
