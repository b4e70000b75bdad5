package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectorapi.Positions;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.protocol.jetstream.OwnError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class StreamWriterTest {
    private final TestingNats nats = new TestingNats();

    private static InboundMessage message(int bytes) {
        return new InboundMessage(
                Place.named("topic"), "in.a", "x".repeat(bytes).getBytes(UTF_8));
    }

    private static String error(int code, int errCode) {
        return "{'error':{'code':%d,'err_code':%d,'description':'no'}}".formatted(code, errCode);
    }

    private StreamWriter<Integer> open() throws InterruptedException {
        return StreamWriter.open(nats.context());
    }

    @Test
    void tellsEachAnswerOfTheStreamInOrder() throws Exception {
        StreamWriter<Integer> writer = open();
        InboundMessage message = message(1);
        nats.pubAcks.addAll(List.of(
                "{'stream':'S','seq':9}",
                "{'stream':'S','seq':10}",
                "{'stream':'S','seq':10,'duplicate':true}",
                "{'stream':'S','seq':10,'duplicate':true}",
                error(400, OwnError.PRODUCER_OUT_OF_ORDER.code()),
                error(400, 10054),
                error(400, OwnError.SCHEMA_VIOLATION.code())));
        for (int i = 0; i < 7; i++) {
            writer.publish(message, i);
        }
        assertThat(writer.poll(Duration.ZERO))
                .containsExactly(
                        new Outcome.Stored<>(0, false),
                        new Outcome.Stored<>(1, false),
                        new Outcome.Stored<>(2, true),
                        new Outcome.Stored<>(3, true),
                        new Outcome.OutOfOrder<>(4, message),
                        new Outcome.Rejected<>(5, message, "no"),
                        new Outcome.Rejected<>(6, message, "no"));
        assertThat(writer.isIdle()).isTrue();
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                arguments(error(503, 10077), ConnectorException.Kind.RETRY),
                arguments(error(500, 10047), ConnectorException.Kind.RETRY),
                arguments(error(429, 10167), ConnectorException.Kind.RETRY),
                arguments(error(400, 10002), ConnectorException.Kind.STALL),
                arguments("NATS/1.0 503\r\n\r\n", ConnectorException.Kind.RETRY),
                arguments("{'stream':'OTHER','seq':1}", ConnectorException.Kind.STALL));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void aFailureEmptiesTheWindowAndHidesLaterAnswers(String answer, ConnectorException.Kind kind) throws Exception {
        StreamWriter<Integer> writer = open();
        nats.pubAcks.addAll(List.of(answer, "{'stream':'S','seq':1}"));
        writer.publish(message(1), 0);
        writer.publish(message(1), 1);
        assertThatThrownBy(() -> writer.poll(Duration.ZERO))
                .extracting("kind", "category")
                .containsExactly(kind, Cause.STREAM);
        assertThat(writer.isIdle()).isTrue();
    }

    @Test
    void aSubscribersAnswerIsNoAcknowledgementAndAForeignSubjectIsNotSent() throws Exception {
        StreamWriter<Integer> writer = open();
        assertThatThrownBy(() -> writer.publish(new InboundMessage(Place.named("topic"), "other", null), 0))
                .hasMessageContaining("does not take the subject other");
        nats.pubAcks.add("{'ok':true}");
        writer.publish(message(1), 0);
        assertThat(writer.poll(Duration.ZERO)).isEmpty();
        assertThat(writer.isIdle()).isFalse();
    }

    @Test
    void theWindowHoldsAThousandMessagesOrEightMebibytes() throws Exception {
        StreamWriter<Integer> writer = open();
        assertThat(writer.hasRoom(message(9 << 20))).isTrue();
        for (int i = 0; i < 999; i++) {
            writer.publish(message(1), i);
        }
        assertThat(writer.hasRoom(message((8 << 20) - 999))).isTrue();
        assertThat(writer.hasRoom(message((8 << 20) - 998))).isFalse();
        writer.publish(message(1), 999);
        assertThat(writer.hasRoom(message(0))).isFalse();
    }

    @Test
    void headersCountTowardsTheAccountsLimit() throws Exception {
        nats.maxPayload = 100L + message(100).headers().serializedLength();
        nats.pubAcks.addAll(List.of("{'stream':'S','seq':1}", "{'stream':'S','seq':2}"));
        StreamWriter<Integer> writer = open();
        writer.publish(message(100), 0);
        writer.publish(message(101), 1);
        assertThat(writer.poll(Duration.ZERO)).hasExactlyElementsOfTypes(Outcome.Stored.class, Outcome.Rejected.class);
    }

    @Test
    void aRefusedMessageStallsUntilItsPositionIsSkippedOnce() throws Exception {
        StreamWriter<Integer> writer = open();
        nats.progress.savePositions(Map.of(Positions.SKIP, "0:5"));
        assertThatThrownBy(() -> writer.reject(message(1), "no", "0:4", true))
                .extracting("kind", "category", "position")
                .containsExactly(ConnectorException.Kind.STALL, Cause.MESSAGE, "0:4");
        assertThat(writer.reject(message(1), "no", "0:5", true)).isFalse();
        assertThatThrownBy(() -> writer.reject(message(1), "no", "0:5", true)).isInstanceOf(ConnectorException.class);
        assertThat(nats.progress.skipped).hasValue(1);
        assertThat(nats.deadLetters).isEmpty();
    }

    @Test
    void aDeadLetterNamesItsCauseAndOmitsOnlyAPayloadThatItsSourceKeeps() throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        nats.maxPayload = 1000;
        StreamWriter<Integer> writer = open();
        assertThat(writer.reject(message(2).messageId("1").set("Unit", "bar"), "why", "0:5", false))
                .isTrue();
        assertThat(writer.reject(message(1000), "why", "0:5", true)).isTrue();
        assertThatThrownBy(() -> writer.reject(message(1000), "why", "0:5", false))
                .hasMessageContaining("it is too large");
        String cause = """
                Penstock-Dead-Reason: rejected
                Penstock-Dead-Detail: why
                Penstock-Dead-Stream: S
                Penstock-Dead-Subject: in.a
                Penstock-Dead-Position: 0:5
                """;
        assertThat(nats.deadLetters)
                .containsExactly(cause + "Unit: bar\nxx", cause + "Penstock-Dead-Omitted-Bytes: 1000\n");
        nats.answers.put("dead", "{'stream':'DEAD','error':{'code':503,'err_code':10077,'description':'full'}}");
        assertThatThrownBy(() -> writer.reject(message(1), "why", "0:6", true))
                .hasMessageContaining("dead letter was refused: full");
        assertThat(nats.deadLetters).hasSize(3);
        assertThat(nats.progress.deadLettered).hasValue(2);
    }
}
