package io.penstock.server.leaf;

import static io.penstock.server.TestingSites.PATIENCE;
import static io.penstock.server.TestingSites.await;
import static io.penstock.server.TestingSites.bytes;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingSites;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One seed's streams, and a model of what they must hold. The hub's stream MAIN takes publishes and sources the edge's stream
 * EDGE. It has the mirrors NEAR at the hub and FAR at the edge, and a consumer whose dead letters go to DEAD.
 */
final class TestingPipeline {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String HOUR = "3600000000000";

    /** What becomes of a message. A payload is its subject, its number and this. */
    private enum Fate {
        ACKED,
        RETRIED,
        TERMINATED,
        EXPIRED
    }

    private final long seed;
    private final Random random;
    private final Connection hub;
    private final Connection edge;
    private final Connection worker;
    private final Subscription inbox;
    private final boolean explicit;
    private final boolean workQueue;
    private final List<String> published = new ArrayList<>();
    private final Set<String> finished = new HashSet<>();
    private final List<Message> inFlight = new ArrayList<>();

    TestingPipeline(long seed, Connection hub, Connection edge, Connection worker) throws Exception {
        this.seed = seed;
        this.random = new Random(seed);
        this.hub = hub;
        this.edge = edge;
        this.worker = worker;
        this.inbox = worker.subscribe(worker.createInbox());
        this.explicit = seed % 3 != 0;
        this.workQueue = seed % 2 != 0;
        String retention = workQueue ? "workqueue" : "limits";
        stream(edge, "CREATE", "EDGE#", "'subjects':['edge#.*'],'retention':'" + retention + "'");
        configureStream("CREATE");
        stream(hub, "CREATE", "DEAD#", "'subjects':['dead#']");
        stream(hub, "CREATE", "NEAR#", "'mirror':{'name':'MAIN#'}");
        stream(edge, "CREATE", "FAR#", "'mirror':{'name':'MAIN#','external':{'api':'$JS.hub.API'}}");
        configureConsumer();
    }

    /**
     * Passes one message from EDGE through MAIN to FAR. Call before cutting the link: if MAIN's first message expires
     * before its source has copied anything, nats-server skips EDGE's older messages.
     */
    void awaitFirstCopy() throws Exception {
        String subject = "edge" + seed + ".0";
        String payload = subject + " first " + Fate.ACKED;
        edge.publish(subject, bytes(payload));
        published.add(payload);
        assertThat(read(edge, "FAR#", 1)).containsExactly(payload);
    }

    void step() throws Exception {
        switch (random.nextInt(12)) {
            case 0 -> configureStream("UPDATE");
            case 1 -> configureConsumer();
            case 2, 3 -> pull();
            case 4, 5 -> answer(random.nextInt(4));
            case 6, 7 -> publish(edge, "edge");
            case 8, 9 -> publish(worker, "main");
            default -> publish(hub, "main");
        }
    }

    private void configureStream(String verb) throws Exception {
        String fields = "'subjects':['main#.*'],'sources':[{'name':'EDGE#','external':{'api':'$JS.edge.API'}}],"
                + "'compression':'%s','max_age':%s,'max_msgs_per_subject':%s";
        stream(hub, verb, "MAIN#", fields.formatted(pick("none", "s2"), pick("0", HOUR), pick("-1", "10000")));
    }

    private void configureConsumer() throws Exception {
        String key = explicit ? pick("", ",'penstock.key_token':'1'", ",'penstock.key_token':'2'") : "";
        String body = "{'stream_name':'MAIN#','config':{'durable_name':'C','ack_policy':'%s','ack_wait':%s,"
                + "'max_ack_pending':%s,'max_deliver':%s,'metadata':{'penstock.dead_letter_subject':'dead#'%s}}}";
        change(
                hub,
                "CONSUMER.CREATE.MAIN#.C",
                body.formatted(explicit ? "explicit" : "all", HOUR, pick("2", "5", "100"), pick("3", "-1"), key));
    }

    private void publish(Connection at, String prefix) throws Exception {
        Fate fate = explicit ? pick(Fate.values()) : pick(Fate.ACKED, Fate.EXPIRED);
        // When a message expires on its way to a source, a nats-server's work queue also deletes all earlier ones.
        if (fate == Fate.EXPIRED && workQueue && prefix.equals("edge")) {
            fate = Fate.ACKED;
        }
        String subject = prefix + seed + "." + random.nextInt(3);
        String payload = subject + " " + published.size() + " " + fate;
        Headers ttl = new Headers().put("Nats-TTL", fate == Fate.EXPIRED ? "1s" : pick("1h", "never"));
        JsonNode ack =
                JSON.readTree(at.request(subject, ttl, bytes(payload), PATIENCE).getData());
        assertThat(ack.path("seq").asLong()).as("%s: %s", payload, ack).isPositive();
        if (fate != Fate.EXPIRED) {
            published.add(payload);
        }
    }

    private void pull() throws Exception {
        worker.publish(
                "$JS.API.CONSUMER.MSG.NEXT.MAIN" + seed + ".C",
                inbox.getSubject(),
                bytes("{\"batch\":5,\"expires\":100000000}"));
        while (inbox.getPendingMessageCount() > 0) {
            Message message = inbox.nextMessage(PATIENCE);
            if (message.isJetStream()) {
                inFlight.add(message);
            }
        }
    }

    private void answer(int count) {
        for (int i = 0; i < count && !inFlight.isEmpty(); i++) {
            Message message = inFlight.remove(explicit ? random.nextInt(inFlight.size()) : 0);
            String payload = new String(message.getData(), UTF_8);
            if (has(payload, Fate.RETRIED) && message.metaData().deliveredCount() == 1) {
                message.nak();
                continue;
            }
            assertThat(finished.add(payload) || has(payload, Fate.EXPIRED))
                    .as("%s comes only once", payload)
                    .isTrue();
            if (has(payload, Fate.TERMINATED)) {
                message.term();
            } else {
                message.ack();
            }
        }
    }

    /** Works off the consumer, and compares each stream with the model. */
    void verify(boolean deadLetters) throws Exception {
        try {
            // Each attempt takes one more batch, so the interval stays short.
            TestingSites.polling("every delivery of seed " + seed)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> {
                        pull();
                        answer(inFlight.size());
                        return finished.containsAll(published);
                    });
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "undelivered: %s%n%s%n%s"
                            .formatted(
                                    published.stream()
                                            .filter(payload -> !finished.contains(payload))
                                            .toList(),
                                    api(hub, "STREAM.INFO.MAIN#", ""),
                                    api(hub, "CONSUMER.INFO.MAIN#.C", "")),
                    e);
        }
        assertThat(bySubject(read(hub, "MAIN#", published.size()))).isEqualTo(bySubject(published));
        assertThat(bySubject(read(hub, "NEAR#", published.size()))).isEqualTo(bySubject(published));
        assertThat(bySubject(read(edge, "FAR#", published.size()))).isEqualTo(bySubject(published));
        List<String> dead = published.stream()
                .filter(payload -> deadLetters && has(payload, Fate.TERMINATED))
                .toList();
        assertThat(read(hub, "DEAD#", dead.size())).containsExactlyInAnyOrderElementsOf(dead);
    }

    /** Waits until a stream has so many messages and none that should expire. */
    private List<String> read(Connection at, String stream, int count) {
        List<String> payloads = new ArrayList<>();
        await(count + " messages in " + stream + seed, () -> {
            if (api(at, "STREAM.INFO." + stream, "").at("/state/messages").asInt() != count) {
                return false;
            }
            payloads.clear();
            for (long last = 0; payloads.size() < count; ) {
                JsonNode message = api(at, "STREAM.MSG.GET." + stream, "{'next_by_subj':'>','seq':" + (last + 1) + "}")
                        .get("message");
                last = message.get("seq").asLong();
                payloads.add(new String(message.get("data").binaryValue(), UTF_8));
            }
            return payloads.stream().noneMatch(payload -> has(payload, Fate.EXPIRED));
        });
        return payloads;
    }

    /** The sort is stable, so it keeps the order within each subject. */
    private static List<String> bySubject(List<String> payloads) {
        return payloads.stream()
                .sorted(Comparator.comparing(payload -> payload.split(" ")[0]))
                .toList();
    }

    private static boolean has(String payload, Fate fate) {
        return payload.endsWith(fate.name());
    }

    private void stream(Connection at, String verb, String name, String fields) throws Exception {
        change(at, "STREAM." + verb + "." + name, "{'name':'" + name + "','allow_msg_ttl':true," + fields + "}");
    }

    private void change(Connection at, String subject, String body) throws Exception {
        JsonNode answer = api(at, subject, body);
        assertThat(answer.has("config"))
                .as("seed %d: %s: %s", seed, body, answer)
                .isTrue();
    }

    /** In the subject and the body, # stands for the seed. */
    private JsonNode api(Connection at, String subject, String body) throws Exception {
        String id = Long.toString(seed);
        byte[] request = bytes(body.replace("#", id).replace('\'', '"'));
        return JSON.readTree(at.request("$JS.API." + subject.replace("#", id), request, PATIENCE)
                .getData());
    }

    @SafeVarargs
    private <T> T pick(T... choices) {
        return choices[random.nextInt(choices.length)];
    }
}
