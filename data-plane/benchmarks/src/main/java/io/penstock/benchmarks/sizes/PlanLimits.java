package io.penstock.benchmarks.sizes;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.RequestLoad;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Takes one account to the limits of the Pro plan, one limit at a time. */
final class PlanLimits {
    static final List<Trial<PlanLimits>> TRIALS = List.of(
            new Trial<>("connect", PlanLimits::issueUsers, PlanLimits::connect),
            new Trial<>("reconnect", PlanLimits::connect, PlanLimits::connect),
            new Trial<>("subscriptions", PlanLimits::subscribe),
            new Trial<>("payload", PlanLimits::largeMessages),
            new Trial<>("ack-pending", PlanLimits::leaveUnacknowledged),
            new Trial<>("streams", PlanLimits::createStreams),
            new Trial<>("consumers", PlanLimits::createStreams, PlanLimits::createConsumers),
            new Trial<>("leaf-nodes", PlanLimits::linkLeaves));

    private static final int REQUESTS_IN_FLIGHT = 16;
    private static final int SUBSCRIPTIONS_PER_PING = 1_000;

    private final Operator operator;
    private final List<Integer> ports;
    private final int leafPort;
    private final IntUnaryOperator scale;
    private final Duration limit;
    private final List<Operator.User> users = new ArrayList<>();
    private int streams;

    PlanLimits(Operator operator, List<Integer> ports, int leafPort, IntUnaryOperator scale, Duration limit) {
        this.operator = operator;
        this.ports = ports;
        this.leafPort = leafPort;
        this.scale = scale;
        this.limit = limit;
    }

    private Session open() throws IOException {
        return new Session(ApiConnection.openWithBearerToken(ports.getFirst(), operator.loudBearerToken()));
    }

    private void issueUsers() {
        while (users.size() < scale.applyAsInt(Operator.CONNECTIONS)) {
            users.add(operator.loudUser());
        }
    }

    private String connect() throws IOException, InterruptedException {
        issueUsers();
        return gather(users, ports);
    }

    private String linkLeaves() throws IOException, InterruptedException {
        return gather(
                Stream.generate(operator::loudUser)
                        .limit(scale.applyAsInt(Operator.LEAF_NODES))
                        .toList(),
                List.of(leafPort));
    }

    /** Connects all members while the quiet account logs in twice a second. */
    private String gather(List<Operator.User> members, List<Integer> targets) throws IOException, InterruptedException {
        Operator.User neighbour = operator.quietUser();
        Latencies logins = new Latencies();
        try (Crowd crowd = new Crowd(members, targets, Crowd.CLIENT_TIMEOUT)) {
            Supplier<String> report =
                    () -> "%s; the neighbour's longest login took %,.0f ms".formatted(crowd, logins.at(1));
            try {
                Session.await(limit, () -> {
                    try (Crowd one = new Crowd(List.of(neighbour), ports, limit)) {
                        Session.await(limit, one::allConnected);
                        logins.add(one.longestNanos());
                    }
                    return crowd.allConnected();
                });
            } catch (IOException e) {
                throw new IOException(e.getMessage() + "; " + report.get(), e);
            }
            return report.get();
        }
    }

    private String subscribe() throws IOException, InterruptedException {
        int count = scale.applyAsInt(Operator.SUBSCRIPTIONS);
        try (Session session = open()) {
            // The connection's inbox is subscription 1.
            for (int sid = 2; sid <= count; ) {
                StringBuilder lines = new StringBuilder();
                for (int i = 0; i < SUBSCRIPTIONS_PER_PING && sid <= count; i++, sid++) {
                    lines.append("SUB device.")
                            .append(sid)
                            .append(' ')
                            .append(sid)
                            .append("\r\n");
                }
                if (!session.connection().sendAndWait(lines.toString())
                        || !session.connection().error().isEmpty()) {
                    throw new IOException("refused before %,d: %s"
                            .formatted(sid, session.connection().error()));
                }
            }
        }
        return "%,d subscriptions".formatted(count);
    }

    private String largeMessages() throws IOException, InterruptedException {
        int count = scale.applyAsInt(50);
        try (Session session = open()) {
            session.ask("STREAM.CREATE.large", Api.stream("large", "large"));
            session.fill("large", count, Operator.PAYLOAD_BYTES);
            session.ask("STREAM.DELETE.large", "");
        }
        return count + " messages of 8 MiB";
    }

    private String leaveUnacknowledged() throws IOException, InterruptedException {
        int count = scale.applyAsInt(Operator.ACK_PENDING);
        try (Session session = open()) {
            session.ask("STREAM.CREATE.pending", Api.stream("pending", "pending"));
            session.fill("pending", count, 128);
            session.connection().sendAndWait("SUB worker 2\r\n");
            session.ask(
                    "CONSUMER.CREATE.pending.c",
                    consumer(
                            "pending",
                            "c",
                            ",'deliver_subject':'worker','ack_wait':5000000000,'max_deliver':2,'max_ack_pending':"
                                    + count));
            Session.await(limit, () -> session.connection().deliveries() >= 2L * count);
            session.ask("STREAM.DELETE.pending", "");
        }
        return "%,d messages delivered twice".formatted(count);
    }

    private String createStreams() throws IOException, InterruptedException {
        int count = scale.applyAsInt(Operator.STREAMS);
        try (Session session = open()) {
            RequestLoad.untilRefused(
                            REQUESTS_IN_FLIGHT,
                            count - streams,
                            (n, _) -> session.request("STREAM.CREATE.s" + n, Api.stream("s" + n, "s." + n)))
                    .requireSuccess();
        }
        streams = count;
        return "%,d streams".formatted(count);
    }

    private String createConsumers() throws IOException, InterruptedException {
        int count = scale.applyAsInt(Operator.CONSUMERS);
        try (Session session = open()) {
            RequestLoad.untilRefused(REQUESTS_IN_FLIGHT, count, (n, _) -> {
                        String stream = "s" + n % streams;
                        return session.request("CONSUMER.CREATE." + stream + ".c" + n, consumer(stream, "c" + n, ""));
                    })
                    .requireSuccess();
        }
        return "%,d consumers".formatted(count);
    }

    private static String consumer(String stream, String name, String more) {
        return "{'stream_name':'%s','config':{'durable_name':'%s','ack_policy':'explicit'%s}}"
                .formatted(stream, name, more)
                .replace('\'', '"');
    }
}
