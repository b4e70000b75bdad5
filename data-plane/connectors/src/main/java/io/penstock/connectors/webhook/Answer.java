package io.penstock.connectors.webhook;

import io.penstock.connectorapi.Cause;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.egress.RetryAfter;
import java.time.Duration;
import java.time.Instant;

/**
 * An endpoint's answer to a POST. Its body is never kept, so a tenant cannot read pages through a connector.
 *
 * @param retryAfter the value of that header, or null
 */
record Answer(int status, String retryAfter) {
    boolean isSuccess() {
        return status / 100 == 2;
    }

    /** Whether the endpoint objects to the message itself, so that a retry cannot help. */
    boolean rejectsMessage() {
        return status == 400 || status == 413 || status == 415 || status == 422 || status == 431;
    }

    /** Whether the answer may be about the connector's settings. Many receivers answer 400 to a wrong signature. */
    boolean mayRejectEveryMessage() {
        return status == 400 || status == 415;
    }

    /** Whether the endpoint asks for fewer requests, which says nothing about the message. */
    boolean isBusy() {
        return status == 429 || status == 503;
    }

    /** What to check if the endpoint gives this answer to every message. */
    String advice() {
        return status == 400 ? "the signing secret and webhook.content_type" : "webhook.content_type";
    }

    ConnectorException failure() {
        String reason = "The endpoint answered " + status + ".";
        return switch (status) {
            case 401 ->
                ConnectorException.retry(Cause.LOGIN, reason + " Check the authorization and the signing secret.");
            case 403 -> ConnectorException.retry(Cause.PERMISSION, reason);
            case 404, 410 -> ConnectorException.retry(Cause.NOT_FOUND, reason + " Check the URL.");
            default ->
                ConnectorException.retry(
                        Cause.DESTINATION, status / 100 == 3 ? reason + " Redirects are not followed." : reason);
        };
    }

    /** The pause that {@code Retry-After} asks for, in seconds or as a date. Zero if it is absent or malformed. */
    Duration pause(Instant now) {
        return RetryAfter.pause(retryAfter, now);
    }
}
