package io.penstock.connectors.kafka;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.DisconnectException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.IllegalSaslStateException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Translates the exceptions of Kafka's client into causes that a tenant can act on. */
final class KafkaFailures {
    private static final int MAX_CAUSES = 20;

    private KafkaFailures() {}

    static ConnectorException explain(Throwable failure, Remote remote) {
        return causes(failure)
                .map(cause -> translate(cause, remote))
                .filter(Objects::nonNull)
                .findFirst()
                .orElseGet(() -> ConnectorException.of(failure));
    }

    /** Kafka's reason, if it refused a record for its size or content. */
    static Optional<String> recordRefusal(Throwable failure) {
        return causes(failure)
                .filter(cause -> cause instanceof RecordTooLargeException
                        || cause instanceof RecordBatchTooLargeException
                        || cause instanceof InvalidRecordException)
                .findFirst()
                .map(cause -> "Kafka does not accept the record: "
                        + String.valueOf(cause.getMessage()).replaceFirst("\\.$", ""));
    }

    /** Committing a receipt needs Read, as for any offset. */
    static List<AclOperation> topicRights(Definition definition) {
        if (definition.type().inbound()) {
            return List.of(AclOperation.READ);
        }
        return definition.kafka().guarantee() == Definition.Guarantee.AT_LEAST_ONCE
                ? List.of(AclOperation.WRITE)
                : List.of(AclOperation.READ, AclOperation.WRITE);
    }

    static ConnectorException missingTopicRight(Definition definition) {
        return missingRight(
                topicRights(definition).stream()
                        .map(right -> right == AclOperation.READ ? "Read" : "Write")
                        .collect(Collectors.joining(" and ")),
                "the topic " + definition.kafka().topic());
    }

    private static ConnectorException missingRight(String right, String resource) {
        return ConnectorException.stall(Cause.PERMISSION, "The Kafka user needs " + right + " on " + resource + ".");
    }

    private static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }

    private static ConnectorException translate(Throwable failure, Remote remote) {
        Definition definition = remote.definition();
        String detail = failure.getMessage();
        return switch (failure) {
            case ConnectorException known -> known;
            case ProducerFencedException _, InvalidProducerEpochException _ ->
                ConnectorException.fenced(
                        "Kafka ended this connector's transaction, because it timed out or another worker took over.");
            case SslAuthenticationException _ ->
                ConnectorException.retry(
                        Cause.TLS,
                        "TLS with a Kafka broker failed: "
                                + causes(failure).toList().getLast().getMessage());
            case IllegalSaslStateException _ ->
                ConnectorException.stall(
                        Cause.LOGIN,
                        "This Kafka port takes no SASL login. Check the port, or remove kafka.sasl_mechanism.");
            case AuthenticationException _ ->
                ConnectorException.stall(Cause.LOGIN, "Kafka refused the login: " + detail);
            case TopicAuthorizationException _ -> missingTopicRight(definition);
            // A refused offset commit has no exception type of its own.
            case KafkaException _
            when String.valueOf(detail).contains("Topic authorization failed") -> missingTopicRight(definition);
            case GroupAuthorizationException _ ->
                missingRight("Read", "the group " + KafkaOut.transactionalId(remote.id()));
            case TransactionalIdAuthorizationException _ ->
                missingRight("Write", "the transactional id " + KafkaOut.transactionalId(remote.id()));
            case AuthorizationException _ ->
                ConnectorException.stall(Cause.PERMISSION, "The Kafka user lacks a right: " + detail);
            case UnknownTopicOrPartitionException _, InvalidTopicException _ ->
                ConnectorException.stall(
                        Cause.NOT_FOUND,
                        "Kafka has no topic " + definition.kafka().topic() + ".");
            case UnsupportedVersionException _ ->
                ConnectorException.stall(
                        Cause.DESTINATION,
                        "This Kafka lacks a feature: " + detail
                                + (definition.kafka().guarantee() == Definition.Guarantee.EXACTLY_ONCE
                                        ? " If it has no transactions, set kafka.guarantee to at_least_once."
                                        : ""));
            case TimeoutException _, DisconnectException _, NetworkException _ ->
                ConnectorException.retry(
                        Cause.UNREACHABLE,
                        "Kafka did not answer. Check that its brokers run and can be reached at their advertised.listeners."
                                + (definition.type().inbound()
                                        ? ""
                                        : " If they limit the size of requests, set kafka.max_request_bytes."));
            case KafkaException _
            when failure.getCause() == null -> ConnectorException.retry(Cause.DESTINATION, "Kafka reported: " + detail);
            default -> null;
        };
    }
}
