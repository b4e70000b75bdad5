package io.penstock.connectors.rabbitmq;

import static io.penstock.connectors.stream.TestingStream.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.GetResponse;
import com.rabbitmq.client.LongString;
import io.nats.client.api.MessageInfo;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.spi.StopSignal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

@Tag("connectors")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RabbitTest extends RabbitFixture {
    @Test
    void mapsAMessageInAndOutAgain() throws Exception {
        String witness = sendToAnotherExchange(null);
        byte[] binary = {0, -1, '\n'};
        AMQP.BasicProperties sent = new AMQP.BasicProperties.Builder()
                .contentType("text/plain")
                .correlationId("grüße")
                .messageId("m1")
                .priority(3)
                .userId("app")
                .timestamp(Date.from(Instant.ofEpochSecond(1_700_000_000)))
                .headers(Map.of("binary", binary, "table", Map.of("a", List.of(1, "b"))))
                .build();
        channel.basicPublish(name, "a b..*.ü", sent, binary);
        runIn();
        runOut();
        await(() -> channel.messageCount(witness) == 1);

        assertThat(stream.count(name)).isEqualTo(1);
        MessageInfo stored = stream.message(name, 1);
        assertThat(stored.getSubject()).isEqualTo(name + ".a%20b.%.%2A.%C3%BC");
        assertThat(stored.getHeaders().getFirst("table")).isEqualTo("{\"a\":[1,\"b\"]}");
        assertThat(stored.getHeaders().getFirst("Penstock-Amqp-User-Id")).isEqualTo("app");
        GetResponse copy = channel.basicGet(witness, true);
        assertThat(copy.getBody()).isEqualTo(binary);
        assertThat(((LongString) copy.getProps().getHeaders().get("binary")).getBytes())
                .isEqualTo(binary);
        assertThat(copy.getProps().builder().headers(null).build())
                .isEqualTo(sent.builder()
                        .headers(null)
                        .userId(null)
                        .deliveryMode(2)
                        .build());
    }

    @Test
    void aTwoWayBridgeRepeatsNothingOnEitherSide() throws Exception {
        String witness = channel.queueDeclare().getQueue();
        channel.queueBind(witness, name, "#");
        channel.basicPublish(name, "a", null, "foreign".getBytes(UTF_8));
        stream.publish("a", "own");
        runIn();
        runOut();
        await(() -> stream.progress.skipped.get() == 2);
        assertThat(dequeue(witness)).containsExactlyInAnyOrder("foreign", "own");
        assertThat(stream.count(name)).isEqualTo(2);
    }

    @Test
    void storesItsOwnMessageFromADeadLetterQueueAndCanSendItAgain() throws Exception {
        String jobs = sendToAnotherExchange(Map.of("x-dead-letter-exchange", name));
        stream.publish("job", "work");
        runIn();
        runOut();
        await(() -> channel.messageCount(jobs) == 1);
        channel.basicReject(channel.basicGet(jobs, false).getEnvelope().getDeliveryTag(), false);
        MessageInfo letter = stream.message(name, 2);
        assertThat(letter.getHeaders().getFirst("x-death")).contains("\"reason\":\"rejected\"");
        await(() -> stream.progress.skipped.get() == 1);

        List<String> kept = new ArrayList<>();
        letter.getHeaders().forEach((header, values) -> kept.add(header + ": " + values.getFirst()));
        stream.publish("job", "work", kept.toArray(String[]::new));
        await(() -> channel.messageCount(jobs) == 1);
        channel.basicReject(channel.basicGet(jobs, false).getEnvelope().getDeliveryTag(), false);
        assertThat(stream.message(name, 4).getData()).asString(UTF_8).isEqualTo("work");
    }

    @Test
    void oddHeaderValuesAndEmptyPropertiesPassBothWays() throws Exception {
        String witness = sendToAnotherExchange(null);
        Map<String, Object> table =
                new HashMap<>(Map.of("negative", -1, "float", 1.5f, "list", List.of(Double.MAX_VALUE)));
        table.put("void", null);
        table.put("", "");
        Date inMillis = Date.from(Instant.ofEpochSecond(1_700_000_000_000L));
        AMQP.BasicProperties sent = new AMQP.BasicProperties.Builder()
                .headers(table)
                .timestamp(inMillis)
                .correlationId("")
                .build();
        channel.basicPublish(name, "", sent, new byte[0]);
        runIn();
        runOut();
        await(() -> channel.messageCount(witness) == 1);
        AMQP.BasicProperties copy = channel.basicGet(witness, true).getProps();
        assertThat(copy.getTimestamp()).isEqualTo(inMillis);
        assertThat(copy.getCorrelationId()).isEmpty();
        assertThat(copy.getHeaders()).containsEntry("void", null).containsKey("");
        assertThat(Stream.of("negative", "float", "list")
                        .map(header -> copy.getHeaders().get(header).toString()))
                .containsExactly("-1", "1.5", "[1.7976931348623157E308]");
    }

    @Test
    void aStreamQueueIsCopiedOnceAcrossPausesAndAStalePosition() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "stream"));
        enqueue(1, 2);
        copyUntil(2);
        Map<String, String> stale = stream.progress.positions();
        enqueue(3);
        channel.basicPublish(
                "",
                name,
                new AMQP.BasicProperties.Builder()
                        .headers(Map.of("x-stream-offset", "0"))
                        .build(),
                new byte[4]);
        copyUntil(4);
        stream.progress.savePositions(stale);
        enqueue(IntStream.rangeClosed(5, 1_200).toArray());
        copyUntil(1_200);
        assertThat(stream.count(name)).isEqualTo(1_200);
        assertThat(stream.message(name, 1_200).getData()).hasSize(1_200);

        stream.progress.savePositions(stale);
        redeclareQueue(Map.of("x-queue-type", "stream"));
        enqueue(7, 8, 9);
        runIn();
        assertThat(stream.awaitFailure(Cause.POSITION_LOST)).hasMessageContaining("created again");
    }

    @Test
    void aStreamQueueSkipsARefusedAndAnOversizedMessage() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "stream"));
        stream.limit("'max_msg_size':500,");
        enqueue(1, 1_000, 2, RabbitConnection.MAX_BODY_BYTES + 1, 3);
        runIn();
        for (String position : List.of("1", "3")) {
            await(() -> stream.progress.failure.position().equals(position));
            stream.skip(stream.progress.failure);
        }
        assertThat(stream.message(name, 3).getData()).hasSize(3);
        assertThat(stream.progress.skipped).hasValue(2);
    }

    @Test
    void aStreamQueueReportsWhatItsRetentionDeleted() throws Exception {
        redeclareQueue(
                Map.of("x-queue-type", "stream", "x-max-length-bytes", 2_000, "x-stream-max-segment-size-bytes", 500));
        enqueue(1);
        copyUntil(1);
        for (int i = 0; i < 20; i++) {
            enqueue(1_000);
        }
        enqueue(2);
        await(() -> oldestOffset() > 10);
        runIn();
        ConnectorException lost = stream.awaitFailure(Cause.POSITION_LOST);
        assertThat(lost).hasMessageContaining("deleted the offsets 1 to");
        stream.skip(lost);
        await(() -> stream.message(name, stream.count(name)).getData().length == 2);
    }

    @Test
    void aStreamQueueReportsThatRetentionOvertookTheConnector() throws Exception {
        redeclareQueue(Map.of(
                "x-queue-type", "stream", "x-max-length-bytes", 300_000, "x-stream-max-segment-size-bytes", 50_000));
        enqueue(new int[1_100]);
        CompletableFuture<Void> released = new CompletableFuture<>();
        stream.progress.afterCopy = released::join;
        runIn();
        try {
            await(() -> stream.progress.copied.get() > 0);
            for (int i = 0; i < 30; i++) {
                enqueue(60_000);
            }
            await(() -> oldestOffset() > 1_112);
        } finally {
            released.complete(null);
        }
        assertThat(stream.awaitFailure(Cause.POSITION_LOST)).hasMessageContaining("deleted the offsets");
    }

    @Test
    void aStreamQueueReportsEvenAFewOffsetsThatRetentionDeletedDuringTheCopy() throws Exception {
        redeclareQueue(Map.of(
                "x-queue-type", "stream", "x-max-length-bytes", 300_000, "x-stream-max-segment-size-bytes", 50_000));
        enqueue(new int[1_100]);
        CompletableFuture<Void> released = new CompletableFuture<>();
        stream.progress.afterCopy = released::join;
        runIn();
        try {
            await(() -> stream.progress.copied.get() > 0);
            for (int i = 0; i < 6; i++) {
                enqueue(60_000);
            }
            await(() -> oldestOffset() > 1_102);
            assertThat(oldestOffset()).isLessThan(1_108);
        } finally {
            released.complete(null);
        }
        assertThat(stream.awaitFailure(Cause.POSITION_LOST)).hasMessageContaining("deleted the offsets");
    }

    @Test
    void aSkippedMessageGoesToTheQueuesDeadLetterExchange() throws Exception {
        String kept = sendToAnotherExchange(null);
        redeclareQueue(Map.of("x-dead-letter-exchange", exchange));
        stream.limit("'max_msg_size':500,");
        enqueue(1_000, 1);
        runIn();
        stream.skip(stream.awaitFailure(Cause.MESSAGE));
        await(() -> channel.messageCount(kept) == 1);
        assertThat(stream.count(name)).isEqualTo(1);
    }

    @Test
    void aSkipNamesOneOfTwoMessagesWithTheSamePayload() throws Exception {
        stream.limit("'max_msg_size':500,");
        for (String id : List.of("first", "second")) {
            channel.basicPublish(
                    "",
                    name,
                    new AMQP.BasicProperties.Builder().correlationId(id).build(),
                    new byte[1_000]);
        }
        runIn();
        ConnectorException first = stream.awaitFailure(Cause.MESSAGE);
        stream.skip(first);
        await(() -> {
            ConnectorException next = stream.progress.failure;
            return next != null && !next.position().equals(first.position());
        });
        assertThat(stream.progress.skipped).hasValue(1);
    }

    @Test
    void aBusyQueueKeepsItsConnection() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "quorum"));
        runIn();
        enqueue(1);
        await(() -> stream.progress.copied.get() == 1);
        // Another connection would now fail.
        stream.names.clear();
        for (int sent = 2; sent <= 70; sent++) {
            enqueue(1);
            stream.message(name, sent);
        }
    }

    @Test
    void aDeclarationThatTheUserMayNotMakePasses() throws Exception {
        user = "idle";
        try (RabbitConnection own = RabbitConnection.open(remote(ConnectorType.RABBITMQ_OUT), new StopSignal())) {
            own.checkExists(refused -> refused.exchangeDeclare(name, "topic", true));
            assertThatThrownBy(() -> own.checkExists(missing -> missing.exchangeDeclarePassive("missing")))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void dropsRepeatedIdsWhenAsked() throws Exception {
        deduplicate = true;
        for (String id : List.of("a", "a", "b")) {
            channel.basicPublish(
                    name, id, new AMQP.BasicProperties.Builder().messageId(id).build(), new byte[1]);
        }
        runIn();
        assertThat(stream.message(name, 2).getSubject()).isEqualTo(name + ".b");
    }

    @Test
    void aMessageThatTheStreamRefusesStallsAndOthersAreNotRepeated() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "quorum", "x-delivery-limit", 0));
        stream.limit("'max_msg_size':500,");
        enqueue(1, 1_000, 1);
        runIn();
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContaining("size exceeds");
        stream.limit("");
        await(() -> stream.progress.copied.get() >= 3 && stream.progress.lag == 0);
        assertThat(stream.count(name)).isEqualTo(3);
    }

    @Test
    void aLostConnectionIsNotReplacedWhileTheStreamRefusesMessages() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "quorum", "x-delivery-limit", 1));
        stream.limit("'max_msgs':1,'discard':'new',");
        stream.publish("a", "fills the stream");
        enqueue(1, 2);
        runIn();
        stream.awaitFailure(Cause.STREAM);
        rabbit.control("close_all_connections", "test");
        connect();
        for (int attempt = 0; attempt < 2; attempt++) {
            stream.progress.failure = null;
            stream.awaitFailure(Cause.STREAM);
        }
        assertThat(channel.consumerCount(name)).isZero();
        stream.limit("");
        assertThat(stream.message(name, 2).getData()).hasSize(1);
        assertThat(List.of(stream.message(name, 3), stream.message(name, 4)))
                .extracting(message -> message.getData().length)
                .containsExactlyInAnyOrder(1, 2);
    }

    @Test
    void aRefusedMessageBecomesADeadLetterAndAnOversizedOneStaysInTheQueue() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        stream.limit("'max_msg_size':500,");
        enqueue(1_000, 1, RabbitConnection.MAX_BODY_BYTES + 1);
        runIn();
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContaining("too large");
        // Another connection would now fail with another cause.
        stream.names.clear();
        Awaitility.await()
                .during(Duration.ofSeconds(1))
                .until(() -> stream.progress.failure.category() == Cause.MESSAGE);
        stream.stopConnectors();
        assertThat(stream.message(stream.deadLetters(), 1).getData()).hasSize(1_000);
        assertThat(stream.message(name, 1).getData()).hasSize(1);
        await(() -> channel.messageCount(name) == 1);
    }

    @Test
    void aQueueIsNotReadBeyondTheBuffer() throws Exception {
        enqueue(3 << 20, 3 << 20, 3 << 20, 3 << 20);
        Remote remote = remote(ConnectorType.RABBITMQ_IN);
        try (RabbitConnection own = RabbitConnection.open(remote, new StopSignal());
                QueueConsumer queue = new QueueConsumer(own, remote.definition())) {
            queue.start(1_000);
            List<QueueConsumer.Received> taken = new ArrayList<>();
            await(() -> {
                queue.takeInto(taken, Duration.ZERO);
                return taken.size() >= 2;
            });
            queue.takeInto(taken, Duration.ofMillis(500));
            assertThat(taken).hasSize(2);
            queue.ack(taken.getFirst());
            queue.takeInto(taken, Duration.ofMinutes(1));
            assertThat(taken).hasSize(3);
        }
    }

    @Test
    void anUnroutableMessageStaysUntilItHasAQueue() throws Exception {
        channel.queueUnbind(name, name, "#");
        channel.queueBind(name, name, "*.known");
        stream.publish("known", "1");
        stream.publish("unknown", "2");
        stream.publish("known", "3");
        runOut();
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContainingAll("Message 2", "no queue");
        channel.queueBind(name, name, "*.unknown");
        stream.awaitDrained();
        assertThat(dequeue(name)).containsExactlyInAnyOrder("1", "2", "3");
    }

    @Test
    void onlyTheMessagesThatRabbitCannotTakeBecomeDeadLetters() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        stream.publish("a", "first", "CC: elsewhere");
        stream.publish("a", "closes the channel", "Penstock-Amqp-Expiration: never");
        stream.publish("a".repeat(256), "long routing key");
        stream.publish("a", "bad priority", "Penstock-Amqp-Priority: 256");
        stream.publish("a", "last");
        runOut();
        stream.awaitDrained();
        assertThat(dequeue(name)).containsOnly("first", "last");
        assertThat(stream.count(stream.deadLetters())).isEqualTo(3);
    }

    @Test
    void aFullQueueLosesNothing() throws Exception {
        redeclareQueue(Map.of("x-max-length", 1, "x-overflow", "reject-publish"));
        stream.publish("a", "1");
        stream.publish("a", "2");
        runOut();
        stream.awaitFailure(Cause.DESTINATION);
        List<String> received = dequeue(name);
        stream.awaitDrained();
        received.addAll(dequeue(name));
        assertThat(received).containsExactly("1", "2");
    }

    @Test
    void aResourceAlarmIsReportedAndDoesNotPreventAStop() throws Exception {
        stream.publish("a", "x".repeat(8 << 20));
        rabbit.control("set_vm_memory_high_watermark", "0");
        try {
            runOut();
            assertThat(stream.awaitFailure(Cause.DESTINATION)).hasMessageContaining("low on memory");
            stream.stopConnectors();
            assertThat(stream.progress.everRunning).isFalse();
            assertThat(stream.consumer("num_ack_pending")).isEqualTo(1);
        } finally {
            rabbit.control("set_vm_memory_high_watermark", "0.4");
        }
    }

    /** Runs first, because RabbitMQ 3.10 may not recover a quorum queue that was declared just before a kill. */
    @Order(1)
    @Test
    void killingTheBrokerAndRabbitLosesNothingInEitherDirection() throws Exception {
        String target = name + "-target";
        channel.queueUnbind(name, name, "#");
        channel.queueDeclare(target, true, false, false, null);
        channel.queueBind(target, name, "#");
        // The limit keeps the inbound connector in the middle of the queue.
        stream.limit("'max_msgs':150,'discard':'new',");
        enqueue(IntStream.rangeClosed(1, 300).toArray());
        runIn();
        runOut();
        await(() -> stream.consumer("delivered/stream_seq") > 0);
        broker.kill();
        rabbit.kill();
        broker.start();
        rabbit.start();
        await(() -> stream.count(name) > 0);
        stream.limit("");
        connect();
        Set<String> received = ConcurrentHashMap.newKeySet();
        channel.basicConsume(
                target, true, (_, delivery) -> received.add(new String(delivery.getBody(), UTF_8)), (String _) -> {});
        await(() -> received.size() == 300);
    }

    @Test
    void aDeniedAddressGetsNoConnection() throws Exception {
        try (ServerSocketChannel denied = ServerSocketChannel.open()
                .bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), rabbit.port()))) {
            denied.configureBlocking(false);
            runIn();
            await(() -> stream.progress.everRunning);
            stream.names.put("peer.test", "127.0.0.2");
            channel.queueDelete(name);
            stream.awaitFailure(Cause.NAME_LOOKUP);
            hosts = List.of("peer.test:" + rabbit.port(), "127.0.0.2:" + rabbit.port());
            assertTestsFail(Cause.NAME_LOOKUP);
            assertThat(denied.accept()).isNull();
        }
    }

    @Test
    void theTestVerifiesTlsAndTouchesNoMessage() throws Exception {
        redeclareQueue(Map.of("x-queue-type", "quorum"));
        enqueue(1);
        hosts = List.of("peer.test:" + tlsPort);
        assertTestsFail(Cause.UNREACHABLE);
        stream.tls = new Definition.Tls(true, null, null);
        assertTestsFail(Cause.TLS);
        stream.tls = new Definition.Tls(true, certificate.certificate(), null);
        hosts = List.of("other.test:" + tlsPort);
        assertTestsFail(Cause.TLS);
        hosts = List.of("unknown.test:" + tlsPort, "peer.test:" + tlsPort);
        new RabbitIn().test(remote(ConnectorType.RABBITMQ_IN));
        new RabbitOut().test(remote(ConnectorType.RABBITMQ_OUT));
        assertThat(channel.basicGet(name, true).getEnvelope().isRedeliver()).isFalse();
        assertThat(dequeue(name)).isEmpty();
    }

    @Test
    void theTestNamesWhatRabbitRefuses() {
        user = "stranger";
        assertTestsFail(Cause.LOGIN);
        user = null;
        assertTestsFail(Cause.LOGIN);
        user = "idle";
        assertTestsFail(Cause.PERMISSION);
        user = "app";
        vhost = "missing";
        assertTestsFail(Cause.NOT_FOUND);
        vhost = "/";
        name = "missing";
        exchange = name;
        assertTestsFail(Cause.NOT_FOUND);
    }

    private void assertTestsFail(Cause cause) {
        Map.of(ConnectorType.RABBITMQ_IN, new RabbitIn(), ConnectorType.RABBITMQ_OUT, new RabbitOut())
                .forEach((type, connector) -> assertThatThrownBy(() -> connector.test(remote(type)))
                        .hasFieldOrPropertyWithValue("category", cause)
                        .hasMessageNotContaining("hidden"));
    }
}
