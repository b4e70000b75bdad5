package io.penstock.server.warmup;

import java.util.function.UnaryOperator;
import javax.net.ssl.SSLSocketFactory;

/**
 * How a training client reaches a node on loopback.
 *
 * @param tls null for a plain connection
 * @param login turns the server's nonce into further fields of CONNECT, each with a leading comma
 * @param beforeRead runs before the client waits for a message; it may block or throw
 */
public record TrainingEndpoint(int port, SSLSocketFactory tls, UnaryOperator<String> login, Runnable beforeRead) {
    public static TrainingEndpoint plain(int port, String login) {
        return new TrainingEndpoint(port, null, _ -> login, () -> {});
    }
}
