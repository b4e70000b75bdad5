package io.penstock.connectors.rabbitmq;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.AuthenticationFailureException;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.MalformedFrameException;
import com.rabbitmq.client.ShutdownSignalException;
import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import java.util.Objects;
import java.util.Optional;

/** Turns the client's exceptions into causes that a tenant can act on. */
final class RabbitFailures {
    private RabbitFailures() {}

    static ConnectorException explain(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            String text = Objects.toString(cause.getMessage(), "");
            if (cause instanceof AuthenticationFailureException
                    || text.startsWith("No compatible authentication mechanism")) {
                return ConnectorException.stall(Cause.LOGIN, "RabbitMQ refused the login: " + text);
            } else if (cause instanceof MalformedFrameException) {
                return ConnectorException.retry(
                        Cause.UNREACHABLE,
                        "The server does not answer in AMQP 0-9-1. Check the port and whether it needs TLS.");
            } else if (text.startsWith("Message body is too large")) {
                return ConnectorException.stall(
                        Cause.MESSAGE,
                        "The queue's next message is too large for the stream or a dead letter. Pause the connector, remove the message from the queue, and resume.");
            } else if (cause instanceof ShutdownSignalException signal) {
                if (signal.getReason() instanceof AMQP.Channel.Close close) {
                    return refusal(close.getReplyCode(), close.getReplyText());
                } else if (signal.getReason() instanceof AMQP.Connection.Close close) {
                    return refusal(close.getReplyCode(), close.getReplyText());
                }
            }
        }
        ConnectorException general = ConnectorException.of(failure);
        return general.category() == Cause.INTERNAL
                ? ConnectorException.retry(Cause.UNREACHABLE, "The connection to RabbitMQ was lost.")
                        .causedBy(failure)
                : general;
    }

    /** The text of the failed precondition for which RabbitMQ closed the channel, if it did. */
    static Optional<String> failedPrecondition(Channel channel) {
        ShutdownSignalException signal = channel.getCloseReason();
        return signal != null
                        && signal.getReason() instanceof AMQP.Channel.Close close
                        && close.getReplyCode() == AMQP.PRECONDITION_FAILED
                ? Optional.of(close.getReplyText())
                : Optional.empty();
    }

    private static ConnectorException refusal(int code, String text) {
        String reason = "RabbitMQ answered: " + text;
        return switch (code) {
            case AMQP.NOT_FOUND -> ConnectorException.stall(Cause.NOT_FOUND, reason);
            case AMQP.ACCESS_REFUSED -> ConnectorException.stall(Cause.PERMISSION, reason);
            case AMQP.NOT_ALLOWED ->
                ConnectorException.stall(text.endsWith("not found") ? Cause.NOT_FOUND : Cause.PERMISSION, reason);
            default -> ConnectorException.retry(Cause.DESTINATION, reason);
        };
    }
}
