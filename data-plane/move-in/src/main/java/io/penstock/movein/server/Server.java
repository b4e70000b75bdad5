package io.penstock.movein.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.penstock.protocol.jetstream.JsError;
import java.io.IOException;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/** A client's connection to the origin or the target. */
public final class Server implements AutoCloseable {
    public static final List<String> ALL_SUBJECTS = List.of(">");

    static final ObjectMapper JSON = new ObjectMapper();

    private static final Duration ATTEMPT = Duration.ofSeconds(10);
    private static final Duration RETRY = Duration.ofMillis(200);

    private final String role;
    private final Endpoint endpoint;
    private final Connection nats;
    private final Duration timeout;
    private Connection withoutHeaders;

    private Server(String role, Endpoint endpoint, Connection nats, Duration timeout) {
        this.role = role;
        this.endpoint = endpoint;
        this.nats = nats;
        this.timeout = timeout;
    }

    /**
     * @param role what messages call the server
     * @param timeout for how long a request is repeated
     */
    public static Server connect(String role, Endpoint endpoint, Duration timeout) {
        AtomicReference<String> cause = new AtomicReference<>();
        try {
            try {
                return new Server(
                        role,
                        endpoint,
                        Nats.connect(
                                options(endpoint, endpoint.wantsTls(), cause).build()),
                        timeout);
            } catch (IOException e) {
                if (!Objects.toString(cause.get(), "").contains("SSL required by server")) {
                    throw e;
                }
                cause.set(null);
                return new Server(
                        role,
                        endpoint,
                        Nats.connect(options(endpoint, true, cause).build()),
                        timeout);
            }
        } catch (IOException | IllegalArgumentException | IllegalStateException e) {
            String why = Objects.toString(cause.get(), e.getMessage());
            throw new MoveException(
                    "cannot connect to the %s at %s: %s"
                            .formatted(role, endpoint.shown(), Endpoint.withoutSecrets(why)),
                    e);
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    private static Options.Builder options(Endpoint endpoint, boolean tls, AtomicReference<String> cause) {
        Options.Builder options = Options.builder()
                .servers(endpoint.urls().stream().map(URI::toString).toArray(String[]::new))
                .connectionName("penstock move-in")
                .connectionTimeout(ATTEMPT)
                // This mode keeps the host's name for the TLS handshake.
                .hostnameResolveMode(Options.HostnameResolveMode.HappyEyeballs)
                .ignoreDiscoveredServers()
                .maxReconnects(-1)
                .reconnectWait(RETRY)
                // A request that was given up must not be sent after a reconnect.
                .reconnectBufferSize(0)
                .supportUTF8Subjects()
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        cause.set(error);
                    }

                    @Override
                    public void exceptionOccurred(Connection connection, Exception exception) {
                        Throwable root = exception;
                        while (root.getCause() != null) {
                            root = root.getCause();
                        }
                        cause.compareAndSet(
                                null,
                                root instanceof UnknownHostException
                                        ? "unknown host"
                                        : Objects.toString(root.getMessage(), root.toString()));
                    }
                });
        endpoint.login().apply(options);
        if (tls) {
            options.sslContext(TlsContexts.of(endpoint.tls()));
        }
        if (endpoint.tls().first()) {
            options.tlsFirst();
        }
        if (endpoint.inboxPrefix() != null) {
            options.inboxPrefix(endpoint.inboxPrefix());
        }
        return options;
    }

    public static ObjectNode object() {
        return JSON.createObjectNode();
    }

    public Connection nats() {
        return nats;
    }

    /** A second connection, for reading streams. The client drops a connection on which a header is not plain ASCII. */
    public Connection withoutHeaders() {
        try {
            if (withoutHeaders == null) {
                withoutHeaders =
                        Nats.connect(options(endpoint, nats.getOptions().isTLSRequired(), new AtomicReference<>())
                                .noHeaders()
                                .noNoResponders()
                                .build());
            }
            return withoutHeaders;
        } catch (IOException e) {
            throw new MoveException(
                    "cannot open a second connection to the " + role + ": " + Endpoint.withoutSecrets(e.toString()), e);
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    public String role() {
        return role;
    }

    public Duration timeout() {
        return timeout;
    }

    /**
     * Sends a request to JetStream, and repeats it while the server is away or has no leader.
     *
     * @param request what follows {@code $JS.API.}
     * @param body null for none
     * @throws RefusedException for an error in the answer; any other {@link MoveException} leaves the outcome unknown
     */
    public JsonNode api(String request, JsonNode body) {
        Deadline deadline = Deadline.in(timeout);
        String last = "no answer";
        do {
            Message answer = request("$JS.API." + request, null, bytes(body), ATTEMPT);
            if (answer == null) {
                last = Objects.toString(nats.getLastError(), "").isEmpty() ? "no answer" : nats.getLastError();
                continue;
            }
            try {
                return read(request, answer);
            } catch (RefusedException e) {
                if (!e.isPassing()) {
                    throw e;
                }
                last = e.description();
            }
        } while (!(last.startsWith("Permissions Violation") && last.contains(request)) && deadline.pause(RETRY));
        throw new MoveException("the %s does not answer %s: %s".formatted(role, request, last));
    }

    /** @throws RefusedException for an error in the answer */
    public JsonNode read(String request, Message answer) {
        JsonNode json = parse(answer);
        if (json.has("error")) {
            throw new RefusedException(role, request, json.get("error"));
        }
        if (!json.isObject()) {
            throw new MoveException("the %s's answer to %s is not JSON".formatted(role, request));
        }
        return json;
    }

    /** A missing node for no answer, or for one that is not JSON. */
    public static JsonNode parse(Message answer) {
        try {
            return answer == null || answer.getData() == null
                    ? MissingNode.getInstance()
                    : JSON.readTree(answer.getData());
        } catch (IOException _) {
            return MissingNode.getInstance();
        }
    }

    /** One attempt; null if nobody listens or answers. */
    public Message request(String subject, Headers headers, byte[] body, Duration patience) {
        try {
            return nats.request(subject, headers, body, patience);
        } catch (IllegalStateException _) {
            // The client is reconnecting.
            return null;
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    /** Returns when the server has taken what was sent. */
    public void flush() {
        try {
            nats.flush(timeout);
        } catch (TimeoutException e) {
            throw new MoveException("the " + role + " does not answer", e);
        } catch (InterruptedException e) {
            throw MoveException.interrupted(e);
        }
    }

    public static byte[] bytes(JsonNode body) {
        return body == null ? new byte[0] : body.toString().getBytes(StandardCharsets.UTF_8);
    }

    public JsonNode stream(String name) {
        return api("STREAM.INFO." + name, null);
    }

    /** A missing node if there is no such stream. */
    public JsonNode findStream(String name) {
        try {
            return stream(name);
        } catch (RefusedException e) {
            if (e.is(JsError.STREAM_NOT_FOUND)) {
                return MissingNode.getInstance();
            }
            throw e;
        }
    }

    /** The first matching message from a sequence on; a missing node if there is none. */
    public JsonNode messageFrom(String stream, String filter, long sequence) {
        try {
            return api("STREAM.MSG.GET." + stream, object().put("seq", sequence).put("next_by_subj", filter))
                    .path("message");
        } catch (RefusedException e) {
            if (e.is(JsError.NO_MESSAGE_FOUND)) {
                return MissingNode.getInstance();
            }
            throw e;
        }
    }

    public boolean hasMessage(String stream, List<String> filters, long after, long through) {
        return after < through
                && filters.stream()
                        .anyMatch(filter -> messageFrom(stream, filter, after + 1)
                                        .path("seq")
                                        .asLong(Long.MAX_VALUE)
                                <= through);
    }

    public List<JsonNode> streams() {
        return list("STREAM.LIST", "streams");
    }

    public List<JsonNode> consumers(String stream) {
        return list("CONSUMER.LIST." + stream, "consumers");
    }

    private List<JsonNode> list(String request, String field) {
        List<JsonNode> all = new ArrayList<>();
        while (true) {
            JsonNode page = api(request, object().put("offset", all.size()));
            if (!page.path("missing").isEmpty()) {
                throw new MoveException("these %s of the %s do not answer: %s; run the command again when they do"
                        .formatted(field, role, page.get("missing")));
            }
            page.path(field).forEach(all::add);
            if (page.path(field).isEmpty() || all.size() >= page.path("total").asInt()) {
                return all;
            }
        }
    }

    @Override
    public void close() {
        try {
            nats.close();
            if (withoutHeaders != null) {
                withoutHeaders.close();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
