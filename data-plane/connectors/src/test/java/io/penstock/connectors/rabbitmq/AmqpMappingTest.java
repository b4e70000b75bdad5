package io.penstock.connectors.rabbitmq;

import static io.penstock.connectors.stream.TestingNats.headers;
import static io.penstock.connectors.stream.TestingNats.outbound;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.Envelope;
import com.rabbitmq.client.impl.LongStringHelper;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.Place;
import io.penstock.connectors.stream.TestingNats;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AmqpMappingTest {
    private static final Place EXCHANGE = Place.named("exchange");

    private static Definition.RabbitMq settings(boolean deduplicate, String... hosts) {
        return new Definition.RabbitMq(List.of(hosts), "/", "user", "orders", "ex", null, deduplicate);
    }

    private static InboundMessage inbound(String routingKey, BasicProperties.Builder properties, boolean deduplicate) {
        Definition definition = new TestingNats()
                .remote(ConnectorType.RABBITMQ_IN, settings(deduplicate, "a"), ConnectorSecrets.NONE)
                .definition();
        return AmqpMapping.toInbound(
                definition, new Delivery(new Envelope(1, false, "ex", routingKey), properties.build(), new byte[0]));
    }

    private static BasicProperties sent(String... headers) {
        return AmqpMapping.toProperties(outbound("a", "", headers), EXCHANGE);
    }

    @ParameterizedTest
    @CsvSource({"a b..*, in.a%20b.%.%2A", "'', in.%", "a.>., in.a.%3E.%"})
    void aRoutingKeyBecomesALiteralSubject(String key, String subject) {
        assertThat(inbound(key, new BasicProperties.Builder(), false).subject()).isEqualTo(subject);
    }

    @Test
    void everyPropertyHasAHeaderAndAllButModeAndUserLeaveAgain() {
        BasicProperties.Builder properties = new BasicProperties.Builder()
                .contentType("a/b")
                .contentEncoding("gzip")
                .priority(255)
                .correlationId("correlation")
                .replyTo("replies")
                .expiration("60000")
                .messageId("m1")
                .timestamp(Date.from(Instant.ofEpochSecond(1_700_000_000)))
                .type("order")
                .appId("shop")
                .deliveryMode(1)
                .userId("ann");
        List<String> stored = headers(inbound("a", properties, false));
        assertThat(stored)
                .containsExactlyInAnyOrder(
                        "Content-Type: a/b",
                        "Penstock-Amqp-Content-Encoding: gzip",
                        "Penstock-Amqp-Priority: 255",
                        "Penstock-Amqp-Correlation-Id: correlation",
                        "Penstock-Amqp-Reply-To: replies",
                        "Penstock-Amqp-Expiration: 60000",
                        "Penstock-Amqp-Message-Id: m1",
                        "Penstock-Amqp-Timestamp: 1700000000",
                        "Penstock-Amqp-Type: order",
                        "Penstock-Amqp-App-Id: shop",
                        "Penstock-Amqp-Delivery-Mode: 1",
                        "Penstock-Amqp-User-Id: ann");
        BasicProperties sent = sent(stored.toArray(String[]::new));
        assertThat(sent.getHeaders()).containsOnlyKeys("Penstock-Subject", "Penstock-Id", "Penstock-Via");
        assertThat(sent)
                .isEqualTo(properties
                        .deliveryMode(2)
                        .userId(null)
                        .headers(sent.getHeaders())
                        .build());
    }

    @Test
    void headerValuesBecomeTextAndTablesJson() {
        Map<String, Object> table = Map.of(
                "text",
                LongStringHelper.asLongString("a"),
                "bytes",
                new byte[] {0},
                "number",
                5,
                "table",
                Map.of("z", List.of(LongStringHelper.asLongString("a"), 1), "at", Date.from(Instant.ofEpochSecond(9))));
        assertThat(headers(inbound("a", new BasicProperties.Builder().headers(table), false)))
                .containsExactly(
                        "Penstock-Header: bytes=%00", "number: 5", "table: {\"at\":9,\"z\":[\"a\",1]}", "text: a");
    }

    @ParameterizedTest
    @CsvSource({"true, m1, Nats-Msg-Id: orders/m1", "false, m1,", "true, '',", "true,,"})
    void deduplicatesByQueueAndMessageId(boolean deduplicate, String id, String header) {
        assertThat(headers(inbound("a", new BasicProperties.Builder().messageId(id), deduplicate)))
                .filteredOn(line -> line.startsWith("Nats-"))
                .isEqualTo(Stream.ofNullable(header).toList());
    }

    @Test
    void aDeadLetterOfRabbitMqIsNoEchoOfAnOldRelease() {
        BasicProperties.Builder properties = new BasicProperties.Builder();
        assertThat(inbound("a", properties.headers(Map.of("Penstock-Via", "id")), false)
                        .isEchoOf("id"))
                .isTrue();
        properties.headers(Map.of("Penstock-Via", "id", "x-death", List.of()));
        assertThat(inbound("a", properties, false).isEchoOf("id")).isFalse();
    }

    @Test
    void anOutboundMessageHasAnIdAndCannotAddRoutingKeys() {
        BasicProperties sent = sent("CC: a", "BCC: b", "Tag: 1", "Tag: 2");
        assertThat(sent.getMessageId()).isEqualTo("id-7");
        assertThat(sent.getHeaders()).doesNotContainKeys("CC", "BCC");
        assertThat(Stream.of("Penstock-Header-CC", "Penstock-Header-BCC", "Tag")
                        .map(name -> sent.getHeaders().get(name).toString()))
                .containsExactly("a", "b", "[1, 2]");
    }

    @Test
    void refusesWhatAmqpCannotCarry() {
        String longest = "x".repeat(255);
        assertThat(sent(longest + ": 1", "content-type: " + longest).getContentType())
                .isEqualTo(longest);
        for (String header : List.of(
                longest + "x: 1",
                "Content-Type: " + "é".repeat(128),
                "Penstock-Amqp-Priority: 256",
                "Penstock-Amqp-Priority: -1",
                "Penstock-Amqp-Timestamp: today")) {
            assertThatThrownBy(() -> sent(header), "%s", header).isExactlyInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void anExchangeIsTheSamePlaceInAnyOrderOfItsHosts() {
        assertThat(AmqpMapping.place(settings(false, "a", "b"), "ex", "k"))
                .isEqualTo(AmqpMapping.place(settings(false, "b", "a"), "ex", "k"))
                .isNotEqualTo(AmqpMapping.place(settings(false, "a"), "ex", "k"))
                .isNotEqualTo(AmqpMapping.place(settings(false, "a", "b"), "other", "k"));
        assertThat(AmqpMapping.place(settings(false, "a"), "", null).servers()).isEmpty();
    }
}
