package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorConsumer;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.testkit.ServerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("connectors")
class StreamTest {
    private static final Duration WAIT = Duration.ofMillis(200);
    private static final Place SOURCE = Place.named("source");
    private static final Place TARGET = Place.named("target");

    @AutoClose
    private static ServerProcess broker;

    @AutoClose
    private TestingStream stream;

    @BeforeAll
    static void startBroker(@TempDir Path folder) {
        broker = TestingStream.startBroker(folder);
    }

    @BeforeEach
    void createStream() throws Exception {
        stream = new TestingStream(broker);
    }

    @Test
    void sendsInProgressAcksForWhatItHolds() throws Exception {
        stream.ackWait = Duration.ofMillis(600);
        stream.publish("a", "m");
        ConnectorContext context = context();
        try (StreamReader reader = StreamReader.open(context)) {
            var acks = context.nats().subscribe(pull(reader, 1).getFirst().ackSubject());
            assertThat(acks.nextMessage(Duration.ofMinutes(1)).getData())
                    .asString()
                    .isEqualTo("+WPI");
        }
    }

    @Test
    void aSuccessorAcknowledgesWhatWasSentAndGetsTheRestInOrder() throws Exception {
        for (int i = 0; i < 6; i++) {
            stream.publish("a", "m");
        }
        ConnectorContext context = context();
        try (StreamReader first = StreamReader.open(context)) {
            context.nats().publish(pull(first, 4).getLast().ackSubject(), "-NAK".getBytes(UTF_8));
        }
        try (StreamReader second = StreamReader.open(context)) {
            // The broker has no record of delivering 5, as after the loss of a leader.
            second.takeOver(new SentBatch(Set.of(new MessageKey(2, 0), new MessageKey(5, 0)), Long.MAX_VALUE));
            assertThat(stream.consumer("num_pending")).isEqualTo(1);
            assertThat(stream.consumer("num_ack_pending")).isEqualTo(3);
            assertThat(pull(second, 4))
                    .extracting(message -> message.key().sequence())
                    .containsExactly(1L, 3L, 4L, 6L);
        }
    }

    @Test
    @Timeout(90)
    void takesOverAConsumerThatIsFarBehindWhatWasSent() throws Exception {
        ConnectorContext context = context();
        stream.call(
                "CONSUMER.CREATE." + stream.consumerPath(),
                "{'stream_name':'" + stream.name + "','config':"
                        + ConnectorConsumer.config(stream.name, context.definition())
                                .put("max_ack_pending", 2) + "}");
        for (int i = 0; i < 4; i++) {
            stream.publish("a", "m");
        }
        try (StreamReader reader = StreamReader.open(context)) {
            reader.takeOver(new SentBatch(Set.of(new MessageKey(4, 0)), Long.MAX_VALUE));
            assertThat(pull(reader, 2))
                    .extracting(message -> message.key().sequence())
                    .containsExactly(1L, 2L);
        }
    }

    @Test
    void noticesAStreamThatWasReplacedDuringAPause() throws Exception {
        try (StreamReader reader = StreamReader.open(context())) {
            stream.call("STREAM.DELETE." + stream.name, "");
            stream.call("STREAM.CREATE." + stream.name, "{'name':'" + stream.name + "'}");
            context();
            assertThatThrownBy(() -> reader.pause(ConnectorException.retry(Cause.UNREACHABLE, "away"), Duration.ZERO))
                    .hasMessageContaining("created again");
        }
    }

    @Test
    void namesThePromotedMirrorThatReplacedTheStream() throws Exception {
        ObjectNode info = stream.call("STREAM.INFO." + stream.name, "").deepCopy();
        info.putObject("superseded_by").put("region", "west").put("stream", "WEST");
        assertThatThrownBy(StreamDetails.of(stream.name, info)::requireNoSuccessor)
                .hasMessageContaining("mirror WEST");
    }

    @Test
    void refusesToOvertakeAMessageThatWentElsewhere() throws Exception {
        ConnectorContext context = context();
        try (StreamReader one = StreamReader.open(context);
                StreamReader other = StreamReader.open(context)) {
            one.takeOver(SentBatch.NONE);
            stream.publish("a", "1");
            stream.publish("a", "2");
            pull(other, 1);
            assertThatThrownBy(() -> pull(one, 1)).hasMessageContaining("delivery was lost");
        }
    }

    @Test
    void holdsAtMostEightMebibytesButPassesTheLargestMessage() throws Exception {
        stream.publish("a", "small");
        stream.publish("a", "x".repeat(8 << 20));
        try (StreamReader reader = StreamReader.open(context())) {
            List<OutboundMessage> small = pull(reader, 1);
            assertThat(reader.pull(10, WAIT)).isEmpty();
            reader.ack(small);
            assertThat(pull(reader, 1).getFirst().payload().length).isEqualTo(8 << 20);
        }
    }

    @Test
    void aRedrivenMessageKeepsItsIdAndRefusedDeadLettersStall() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        stream.publish("a", "bad");
        try (StreamReader reader = StreamReader.open(context())) {
            OutboundMessage original = pull(reader, 1).getFirst();
            reader.reject(original, "no good");
            reader.awaitAcks();
            stream.awaitDrained();
            stream.call("CONSUMER.REDRIVE." + stream.consumerPath(), "{'all':true}");
            OutboundMessage again = pull(reader, 1).getFirst();
            assertThat(again.id()).isEqualTo(original.id());
            assertThat(again.key()).isGreaterThan(original.key());

            stream.call("STREAM.DELETE." + stream.deadLetters(), "");
            reader.reject(again, "no good");
            assertThatThrownBy(() -> pull(reader, 1)).hasMessageContaining("Dead letters cannot be stored");
        }
    }

    @Test
    void stallsOnAConsumerThatWouldLoseMessagesOrIsGone() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        ConnectorContext context = context();
        stream.onError = Definition.OnError.STALL;
        context();
        assertThatThrownBy(() -> StreamReader.open(context)).hasMessageContaining("must have a dead-letter subject");
        stream.call("CONSUMER.DELETE." + stream.consumerPath(), "");
        assertThatThrownBy(() -> StreamReader.open(context)).hasMessageContaining("was deleted");
    }

    @Test
    void foreignHeadersCannotSteerTheStreamAndComeOutUnchanged() throws Exception {
        List<Header> foreign = List.of(
                Header.of("z", "1"),
                Header.of("a", ""),
                Header.of("z", " 2"),
                Header.of("Nats-Rollup", "all"),
                Header.of("Penstock-Producer", "p"),
                Header.of("Penstock-Header", "a=%41"),
                Header.of("x", "1\r\nNats-TTL: 1s"),
                new Header("größe: =", new byte[] {0, -1, '%'}),
                new Header("none", null));
        InboundMessage message = message(1);
        foreign.forEach(header -> message.copy(header.name(), header.value()));
        try (StreamWriter<Integer> writer = StreamWriter.open(context());
                StreamReader reader = StreamReader.open(context())) {
            writer.publish(message, 1);
            assertThat(drain(writer)).containsExactly(new Outcome.Stored<>(1, false));
            assertThat(stream.message(stream.name, 1).getHeaders().keySet())
                    .isSubsetOf("z", "a", Header.ESCAPED, Header.ORIGIN);
            assertThat(pull(reader, 1).getFirst().headers(TARGET).subList(0, foreign.size()))
                    .usingRecursiveComparison()
                    .isEqualTo(foreign);
        }
    }

    @Test
    void answersComeInPublishingOrder() throws Exception {
        try (StreamWriter<Integer> writer = StreamWriter.open(context())) {
            writer.publish(message(1).producer("p", 1, 0), 1);
            writer.publish(message(1).producer("p", 1, 0), 2);
            writer.publish(message((8 << 20) - 10).producer("p", 2, 1), 3);
            writer.publish(message(1).producer("p", 3, 2), 4);
            assertThat(writer.hasRoom(message(8))).isFalse();
            List<Outcome<Integer>> outcomes = drain(writer);
            assertThat(outcomes).startsWith(new Outcome.Stored<>(1, false), new Outcome.Stored<>(2, true));
            assertThat(outcomes.subList(2, 4))
                    .hasExactlyElementsOfTypes(Outcome.Rejected.class, Outcome.OutOfOrder.class);
        }
    }

    @Test
    void stopsWritingWhenAnotherStreamTakesTheSubject() throws Exception {
        InboundMessage elsewhere = new InboundMessage(SOURCE, stream.deadLetters() + ".a", null);
        try (StreamWriter<Integer> writer = StreamWriter.open(context())) {
            assertThatThrownBy(() -> writer.publish(elsewhere, 1)).hasMessageContaining("does not take the subject");
            writer.publish(message(1), 2);
            drain(writer);
            writer.publish(elsewhere, 3);
            assertThatThrownBy(() -> drain(writer)).hasMessageContaining(stream.deadLetters() + " now takes");
            assertThat(stream.count(stream.deadLetters())).isZero();
            assertThatThrownBy(() -> writer.publish(elsewhere, 3)).hasMessageContaining("does not take the subject");
        }
    }

    @Test
    void anInboundMessageCanBeRepublishedIntoAnotherStream() throws Exception {
        stream.limit("'republish':{'src':'" + stream.name + ".>','dest':'" + stream.deadLetters() + ".>'},");
        try (StreamWriter<Integer> writer = StreamWriter.open(context())) {
            writer.publish(message(3).producer("p", 1, 0), 1);
            drain(writer);
        }
        assertThat(stream.message(stream.deadLetters(), 1).getData()).hasSize(3);
    }

    @Test
    void aDeadLetterOmitsAnOversizedPayloadOnlyIfItsSourceKeepsIt() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        InboundMessage large = message((8 << 20) - 10);
        try (StreamWriter<Integer> writer = StreamWriter.open(context())) {
            assertThatThrownBy(() -> writer.reject(large, "too large", "0:7", /* staysInSource= */ false))
                    .hasFieldOrPropertyWithValue("position", "0:7");
            assertThat(writer.reject(large, "too large", "0:7", /* staysInSource= */ true))
                    .isTrue();
        }
        var headers = stream.message(stream.deadLetters(), 1).getHeaders();
        assertThat(headers.getFirst("Penstock-Dead-Position")).isEqualTo("0:7");
        assertThat(headers.getFirst("Penstock-Dead-Omitted-Bytes")).isEqualTo("8388598");
    }

    @Test
    void aWorkQueueKeepsAMessageThatWouldLoop() throws Exception {
        stream.call("STREAM.DELETE." + stream.name, "");
        stream.call(
                "STREAM.CREATE." + stream.name,
                "{'name':'@','subjects':['@.>'],'retention':'workqueue'}".replace("@", stream.name));
        String via = Loops.viaEntry("other", stream.name, TARGET, "job", new byte[0]);
        try (StreamWriter<Integer> writer = StreamWriter.open(context());
                StreamReader reader = StreamReader.open(context())) {
            writer.publish(message(1).copy(Header.VIA, via.getBytes(UTF_8)), 1);
            pull(reader, 1);
            assertThatThrownBy(() -> reader.skipLoops(TARGET)).hasMessageContaining("would loop");
        }
    }

    private InboundMessage message(int bytes) {
        return new InboundMessage(SOURCE, stream.name + ".a", new byte[bytes]);
    }

    private ConnectorContext context() throws InterruptedException {
        return stream.context(stream.remote(ConnectorType.WEBHOOK_OUT, null, null, ConnectorSecrets.NONE));
    }

    private static List<OutboundMessage> pull(StreamReader reader, int count) throws InterruptedException {
        List<OutboundMessage> messages = new ArrayList<>();
        for (int attempt = 0; attempt < 300 && messages.size() < count; attempt++) {
            messages.addAll(reader.pull(count - messages.size(), WAIT));
        }
        return messages;
    }

    private static List<Outcome<Integer>> drain(StreamWriter<Integer> writer) throws InterruptedException {
        List<Outcome<Integer>> outcomes = new ArrayList<>();
        while (!writer.isIdle()) {
            outcomes.addAll(writer.poll(WAIT));
        }
        return outcomes;
    }
}
