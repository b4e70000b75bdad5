package io.penstock.connectors.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.LongString;
import com.rabbitmq.client.impl.LongStringHelper;
import io.penstock.connectorapi.ConnectorJson;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.stream.Header;
import io.penstock.connectors.stream.InboundMessage;
import io.penstock.connectors.stream.OutboundMessage;
import io.penstock.connectors.stream.PercentEncoding;
import io.penstock.connectors.stream.Place;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Maps AMQP routing keys, properties and header tables to NATS messages and back. */
final class AmqpMapping {
    private static final String PREFIX = "Penstock-Amqp-";
    private static final int PERSISTENT = 2;
    private static final int MAX_PRIORITY = 255;
    private static final int MAX_SHORT_STRING_BYTES = 255;

    /** @param write sets the property of an outbound message */
    private record Property(
            String header, Function<BasicProperties, Object> read, BiConsumer<BasicProperties.Builder, String> write) {}

    private static final List<Property> PROPERTIES = List.of(
            new Property(Header.CONTENT_TYPE, BasicProperties::getContentType, BasicProperties.Builder::contentType),
            new Property(
                    PREFIX + "Content-Encoding",
                    BasicProperties::getContentEncoding,
                    BasicProperties.Builder::contentEncoding),
            new Property(
                    PREFIX + "Priority",
                    BasicProperties::getPriority,
                    (to, text) -> to.priority((int) number(text, MAX_PRIORITY))),
            new Property(
                    PREFIX + "Correlation-Id",
                    BasicProperties::getCorrelationId,
                    BasicProperties.Builder::correlationId),
            new Property(PREFIX + "Reply-To", BasicProperties::getReplyTo, BasicProperties.Builder::replyTo),
            new Property(PREFIX + "Expiration", BasicProperties::getExpiration, BasicProperties.Builder::expiration),
            new Property(PREFIX + "Message-Id", BasicProperties::getMessageId, BasicProperties.Builder::messageId),
            new Property(
                    PREFIX + "Timestamp",
                    BasicProperties::getTimestamp,
                    (to, text) -> to.timestamp(Date.from(Instant.ofEpochSecond(number(text, Long.MAX_VALUE / 1000))))),
            new Property(PREFIX + "Type", BasicProperties::getType, BasicProperties.Builder::type),
            new Property(PREFIX + "App-Id", BasicProperties::getAppId, BasicProperties.Builder::appId),
            // Outbound messages are always persistent, and RabbitMQ refuses a user id other than the login.
            new Property(PREFIX + "Delivery-Mode", BasicProperties::getDeliveryMode, (_, _) -> {}),
            new Property(PREFIX + "User-Id", BasicProperties::getUserId, (_, _) -> {}));

    private AmqpMapping() {}

    /** @param routingKey null for the message's subject */
    static Place place(Definition.RabbitMq settings, String exchange, String routingKey) {
        // On the default exchange a subject names another queue, so no origin may match.
        String servers =
                exchange.isEmpty() && routingKey == null ? "" : String.join(",", new TreeSet<>(settings.hosts()));
        return new Place(servers, settings.vhost() + "\n" + exchange, routingKey);
    }

    static InboundMessage toInbound(Definition definition, Delivery delivery) {
        BasicProperties properties = delivery.getProperties();
        String routingKey = delivery.getEnvelope().getRoutingKey();
        InboundMessage message = new InboundMessage(
                place(definition.rabbitmq(), delivery.getEnvelope().getExchange(), routingKey),
                subject(definition.subjectPrefix(), routingKey),
                delivery.getBody());
        for (Property property : PROPERTIES) {
            Object value = property.read().apply(properties);
            if (value != null) {
                message.set(property.header(), simplify(value).toString());
            }
        }
        if (properties.getHeaders() != null) {
            new TreeMap<>(properties.getHeaders()).forEach((name, value) -> message.copy(name, bytes(value)));
            if (properties.getHeaders().get("x-death") instanceof List) {
                message.markRerouted();
            }
        }
        String id = properties.getMessageId();
        return definition.rabbitmq().deduplicate() && id != null && !id.isEmpty()
                ? message.messageId(definition.rabbitmq().queue() + "/" + id)
                : message;
    }

    /** @throws IllegalArgumentException with the reason, if AMQP cannot carry the headers */
    static BasicProperties toProperties(OutboundMessage message, Place exchange) {
        BasicProperties.Builder properties =
                new BasicProperties.Builder().deliveryMode(PERSISTENT).messageId(message.id());
        Map<String, List<Object>> values = new LinkedHashMap<>();
        for (Header header : message.headers(exchange)) {
            Optional<Property> property = PROPERTIES.stream()
                    .filter(known -> known.header().equalsIgnoreCase(header.name()))
                    .findFirst();
            if (property.isEmpty()) {
                values.computeIfAbsent(shortString("a header's name", header.name()), _ -> new ArrayList<>())
                        .add(header.value() == null ? null : LongStringHelper.asLongString(header.value()));
                continue;
            }
            try {
                property.get().write().accept(properties, shortString(header.name(), header.text()));
            } catch (NumberFormatException e) {
                throw new IllegalArgumentException(header.name() + " is not a number in AMQP's range", e);
            }
        }
        Map<String, Object> table = new LinkedHashMap<>();
        // RabbitMQ reads CC and BCC as further routing keys.
        values.forEach((name, list) -> table.put(
                name.equals("CC") || name.equals("BCC") ? Header.ESCAPED + "-" + name : name,
                list.size() == 1 ? list.getFirst() : list));
        return properties.headers(table).build();
    }

    static String shortString(String what, String text) {
        if (text.getBytes(UTF_8).length > MAX_SHORT_STRING_BYTES) {
            throw new IllegalArgumentException(what + " is longer than AMQP's " + MAX_SHORT_STRING_BYTES + " bytes");
        }
        return text;
    }

    private static String subject(String prefix, String routingKey) {
        StringBuilder subject = new StringBuilder(prefix);
        for (String token : routingKey.split("\\.", -1)) {
            subject.append('.').append(token.isEmpty() ? "%" : PercentEncoding.encode(token.getBytes(UTF_8), "*>"));
        }
        return subject.toString();
    }

    private static long number(String text, long max) {
        long number = Long.parseLong(text);
        if (number < 0 || number > max) {
            throw new NumberFormatException("out of range");
        }
        return number;
    }

    private static byte[] bytes(Object value) {
        return switch (value) {
            case null -> null;
            case byte[] binary -> binary;
            case LongString text -> text.getBytes();
            case Map<?, ?> _, List<?> _ ->
                ConnectorJson.MAPPER.valueToTree(simplify(value)).toString().getBytes(UTF_8);
            default -> simplify(value).toString().getBytes(UTF_8);
        };
    }

    /** Replaces the client's own types with strings, and times with epoch seconds. */
    private static Object simplify(Object value) {
        return switch (value) {
            case LongString text -> text.toString();
            case Date time -> time.toInstant().getEpochSecond();
            case List<?> list -> list.stream().map(AmqpMapping::simplify).toList();
            case Map<?, ?> table -> {
                Map<String, Object> sorted = new TreeMap<>();
                table.forEach((name, nested) -> sorted.put(name.toString(), simplify(nested)));
                yield sorted;
            }
            case null, default -> value;
        };
    }
}
