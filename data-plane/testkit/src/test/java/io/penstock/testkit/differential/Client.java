package io.penstock.testkit.differential;

import io.penstock.testkit.WireClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/** Plays steps against one server and collects what it sends. Step number N is answered on subscription N. */
final class Client implements AutoCloseable {
    /** Stands in a pull for the pin id that this server sent last. */
    static final String PIN = "<pin>";

    private static final Pattern PIN_ID = Pattern.compile("Nats-Pin-Id: (\\w+)");

    /** The subscription of requests that belong to no step. */
    private static final int ASIDE = 0;

    /** The subscription of the deliver subjects of push consumers and of republished messages. */
    private static final int PUSHED = 9_000;

    /** A pull that every server refuses, in turn behind the pulls that came before it. */
    private static final String REFUSED_PULL = "{\"priority\":10}";

    private record Received(int subscription, String item) {}

    private final WireClient wire;
    private final Duration limit;
    private final List<Received> received = new ArrayList<>();
    private final List<String> deliveries = new ArrayList<>();
    private int steps;
    private String pin = "none";

    Client(int port, String user, Duration limit) {
        this.limit = limit;
        wire = new WireClient(port);
        wire.send("CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true,\"user\":\"" + user
                + "\",\"pass\":\"" + user + "\"}\r\nSUB aside " + ASIDE + "\r\n");
        // What the sequence before left behind.
        ask("$JS.API.STREAM.DELETE.S", "");
        ask("$JS.API.STREAM.DELETE.T", "");
        wire.send(
                "SUB push.c " + PUSHED + "\r\nSUB push.d " + (PUSHED + 1) + "\r\nSUB again.> " + (PUSHED + 2) + "\r\n");
    }

    /** Sends the step and returns once the server has taken it in. */
    void play(Step step) {
        int number = ++steps;
        String reply = "reply." + number;
        wire.send("SUB " + reply + " " + number + "\r\n");
        switch (step) {
            case Step.Request(String subject, String headers, String body) -> {
                publish(subject, reply, headers, body);
                received.add(await(number));
            }
            case Step.Pull(String consumer, String headers, String body) -> {
                String subject = "$JS.API.CONSUMER.MSG.NEXT.S." + consumer;
                publish(subject, reply, headers, body.replace(PIN, pin));
                ask(subject, REFUSED_PULL);
            }
            case Step.Ack(int delivery, String body) -> {
                publish(deliveries.get(delivery), reply, "", body);
                // Answered in turn, also after a +NXT that has no answer yet. It moves a deadline that is never
                // reached.
                ask(deliveries.get(delivery), "+WPI");
            }
        }
    }

    /** The answer to a request that is no step. */
    String ask(String subject, String body) {
        publish(subject, "aside", "", body);
        return await(ASIDE).item();
    }

    /** What came since {@link #agreed}, by subscription: no order is promised between subscriptions. */
    List<String> received() {
        received.sort(Comparator.comparingInt(Received::subscription));
        return received.stream().map(Received::item).toList();
    }

    /** Both servers sent the same: its deliveries can be acknowledged from now on. */
    void agreed() {
        for (Received each : received) {
            String[] fields = each.item().substring(0, each.item().indexOf('|')).split(" ", -1);
            if (fields[3].startsWith("$JS.ACK.")) {
                deliveries.add(fields[3]);
                PIN_ID.matcher(each.item()).results().forEach(found -> pin = found.group(1));
            }
        }
        received.clear();
    }

    /** The ack subjects of the messages delivered so far. */
    List<String> deliveries() {
        return deliveries;
    }

    private void publish(String subject, String reply, String headers, String body) {
        if (headers.isEmpty()) {
            wire.send("PUB " + subject + " " + reply + " " + body.length() + "\r\n" + body + "\r\n");
            return;
        }
        String block = "NATS/1.0\r\n" + headers + "\r\n";
        wire.send("HPUB " + subject + " " + reply + " " + block.length() + " " + (block.length() + body.length())
                + "\r\n" + block + body + "\r\n");
    }

    private Received await(int subscription) {
        while (true) {
            Received next = next();
            if (next.subscription() == subscription) {
                return next;
            }
            received.add(next);
        }
    }

    private Received next() {
        while (true) {
            String item = wire.read(limit);
            if (item.startsWith("MSG ") || item.startsWith("HMSG ")) {
                return new Received(Integer.parseInt(item.split(" ", 4)[2]), item);
            } else if (item.equals("PING")) {
                wire.send("PONG\r\n");
            } else if (!item.startsWith("INFO ")) {
                throw new IllegalStateException("instead of an answer: " + item);
            }
        }
    }

    @Override
    public void close() {
        wire.close();
    }
}
