package io.penstock.controlplane.clients.accountservice;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.mutiny.Uni;
import java.io.IOException;
import java.time.Duration;
import javax.net.ssl.SSLException;

/** What the clients of account-service and billing have in common. */
public final class InternalCalls {
    public static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(2);

    /** More than the calls to billing that may run at a time, so that none of them waits for a connection. */
    public static final int MAX_CONNECTIONS = 256;

    /** Seconds that a connection may idle. One to a replica whose host vanished would otherwise time a later call out. */
    public static final int IDLE_SECONDS = 5;

    private InternalCalls() {}

    /**
     * Blocks until the whole answer has arrived, and cancels the request after {@code timeout}. The client's own read timeout
     * would bound only the pauses between bytes.
     */
    public static <T> T await(Uni<T> call, Duration timeout) throws IOException {
        try {
            return call.ifNoItem().after(timeout).fail().await().indefinitely();
        } catch (RuntimeException failed) {
            if (Thread.currentThread().isInterrupted()) {
                throw ProblemException.of(ErrorCode.UNAVAILABLE, "The call was interrupted.");
            }
            throw failure(failed);
        }
    }

    /** The client reports every refused certificate in the same words, and only the innermost cause says why. */
    private static IOException failure(RuntimeException failed) {
        boolean tls = false;
        Throwable innermost = failed;
        for (Throwable cause = failed; cause != null; cause = cause.getCause()) {
            tls |= cause instanceof SSLException;
            innermost = cause;
        }
        return tls ? new SSLException("TLS: " + innermost.getMessage(), failed) : new IOException(failed);
    }
}
