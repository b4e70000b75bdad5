package io.penstock.connectors.spi;

import io.penstock.connectorapi.Cause;
import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** A failure whose message is shown to the tenant. The runner removes secrets from it. */
public final class ConnectorException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final int MAX_CAUSES = 20;

    private final Kind kind;
    private final Cause category;
    private final String position;

    /** What the runner does next. */
    public enum Kind {
        /** Shows {@code retrying} and tries again after a pause. */
        RETRY,
        /** Shows {@code stalled} and tries again after a pause, because the tenant may remove the cause at any time. */
        STALL,
        /** Another runner has taken over. Tries again only after the control plane confirms the lease. */
        FENCED
    }

    private ConnectorException(Kind kind, Cause category, String reason, String position) {
        super(reason);
        this.kind = kind;
        this.category = category;
        this.position = position;
    }

    public static ConnectorException retry(Cause category, String reason) {
        return new ConnectorException(Kind.RETRY, category, reason, "");
    }

    public static ConnectorException stall(Cause category, String reason) {
        return new ConnectorException(Kind.STALL, category, reason, "");
    }

    /** A stall that the tenant can end by skipping {@code position}. See {@link Progress#takeSkip}. */
    public static ConnectorException stallAt(String position, Cause category, String reason) {
        return new ConnectorException(Kind.STALL, category, reason, position);
    }

    /** The same failure, which the tenant can end by skipping {@code skippable}. */
    public ConnectorException at(String skippable) {
        return new ConnectorException(kind, category, getMessage(), skippable);
    }

    public static ConnectorException fenced(String reason) {
        return new ConnectorException(Kind.FENCED, Cause.INTERNAL, reason, "");
    }

    /** Finds a {@code ConnectorException} among the causes, or classifies the failure by its type. */
    public static ConnectorException of(Throwable failure) {
        List<Throwable> chain = Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
        for (Throwable cause : chain) {
            if (cause instanceof ConnectorException known) {
                return known;
            }
        }
        String detail = Objects.toString(
                chain.getLast().getMessage(), chain.getLast().getClass().getSimpleName());
        for (Throwable cause : chain) {
            switch (cause) {
                case SSLException _, CertificateException _ -> {
                    return retry(Cause.TLS, "TLS failed: " + explainTls(detail)).causedBy(failure);
                }
                case EOFException _ -> {
                    return retry(Cause.UNREACHABLE, "The server closed the connection.")
                            .causedBy(failure);
                }
                case TimeoutException _ -> {
                    return retry(Cause.UNREACHABLE, "The server did not answer in time.")
                            .causedBy(failure);
                }
                case SocketException _, SocketTimeoutException _ -> {
                    return retry(Cause.UNREACHABLE, "The connection failed: " + detail)
                            .causedBy(failure);
                }
                default -> {}
            }
        }
        return retry(Cause.INTERNAL, "Unexpected failure: " + detail).causedBy(failure);
    }

    /** Rewords the two commonest mistakes. For a port without TLS, Netty's text is a hex dump of the server's answer. */
    private static String explainTls(String detail) {
        if (detail.startsWith("not an SSL/TLS record") || detail.contains("nrecognized SSL message")) {
            return "the server does not use TLS on this port. Check the port and the address's scheme.";
        }
        return detail.startsWith("unable to find valid certification path")
                ? "the server's certificate is not from a trusted authority. Put that authority's certificate into tls.ca."
                : detail;
    }

    /** Attaches the underlying exception. */
    public ConnectorException causedBy(Throwable cause) {
        initCause(cause);
        return this;
    }

    public Kind kind() {
        return kind;
    }

    public Cause category() {
        return category;
    }

    /** What the tenant can skip; empty if there is nothing. */
    public String position() {
        return position;
    }
}
