package io.penstock.admin.backup.streams;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.penstock.admin.backup.store.TooLargeException;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.Pause;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** One account's connection to one region. It is opened at first use, and again after a failure. Used by one thread. */
final class Link implements AutoCloseable {
    static final Duration ANSWER = Duration.ofSeconds(15);

    private static final int ATTEMPTS = 6;

    interface Connector {
        Connection connect() throws IOException;
    }

    interface Attempt<T> {
        T run() throws IOException;
    }

    private final Connector connector;
    private final String api;
    private final Duration firstPause;
    private Connection connection;

    Link(Connector connector, String api, Duration firstPause) {
        this.connector = connector;
        this.api = api;
        this.firstPause = firstPause;
    }

    Connection connection() throws IOException {
        if (connection == null) {
            connection = connector.connect();
        }
        return connection;
    }

    /** Repeats work that failed at the nodes or at the store, so the work must bear being done again. */
    <T> T retrying(Attempt<T> work) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return work.run();
            } catch (IOException e) {
                if (e instanceof TooLargeException || (e instanceof BrokerException refusal && refusal.isLasting())) {
                    throw e;
                }
                close();
                if (attempt == ATTEMPTS) {
                    throw e;
                }
                Pause.of(firstPause.multipliedBy(1L << (attempt - 1)));
            }
        }
    }

    /** A request to the JetStream API, such as {@code STREAM.INFO.ORDERS}. */
    JsonNode api(String request, JsonNode body) throws IOException {
        return ask(api + request, Json.bytes(body), ANSWER);
    }

    /** An empty answer gives a missing node. */
    JsonNode ask(String subject, byte[] body, Duration patience) throws IOException {
        Message answer;
        try {
            answer = connection().request(subject, body, patience);
        } catch (IllegalStateException | IllegalArgumentException e) {
            throw new BrokerException(subject + " cannot be sent: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
        if (answer == null || answer.isStatusMessage()) {
            throw new BrokerException("no answer to " + subject);
        }
        JsonNode json;
        try {
            json = Json.MAPPER.readTree(answer.getData());
        } catch (IOException e) {
            throw new BrokerException("the answer to " + subject + " is no JSON", e);
        }
        if (json.hasNonNull("error")) {
            throw new BrokerException(json.get("error"));
        }
        return json;
    }

    /** Empty if there is no such stream. */
    Optional<JsonNode> info(String stream) throws IOException {
        try {
            return Optional.of(api("STREAM.INFO." + stream, Json.object()));
        } catch (BrokerException e) {
            if (e.code() == BrokerException.NO_STREAM) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** @param silent names of streams whose leader did not answer */
    record Listing(List<JsonNode> infos, List<String> silent) {}

    Listing list() throws IOException {
        Listing all = new Listing(new ArrayList<>(), new ArrayList<>());
        for (int offset = 0; ; ) {
            JsonNode page = api("STREAM.LIST", Json.object().put("offset", offset));
            page.path("streams").forEach(all.infos()::add);
            page.path("missing").forEach(name -> all.silent().add(name.asText()));
            int places = page.path("streams").size() + page.path("missing").size();
            offset += places;
            if (places == 0 || offset >= page.path("total").asInt()) {
                return all;
            }
        }
    }

    List<JsonNode> consumers(String stream) throws IOException {
        List<JsonNode> all = new ArrayList<>();
        while (true) {
            JsonNode page = api("CONSUMER.LIST." + stream, Json.object().put("offset", all.size()));
            page.path("consumers").forEach(all::add);
            if (page.path("consumers").isEmpty()
                    || all.size() >= page.path("total").asInt()) {
                return all;
            }
        }
    }

    @Override
    public void close() {
        Connection open = connection;
        connection = null;
        try {
            if (open != null) {
                open.close();
            }
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }
}
