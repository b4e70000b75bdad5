package io.penstock.server.warmup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The traffic of the warm-up and of the start-up caches' training. Each round has a little of every common shape. */
public final class TrainingLoad {
    private static final String API = "$JS.API.";
    private static final String SMALL = "x".repeat(128);
    private static final String MEDIUM = "x".repeat(1 << 10);
    private static final String LARGE = "x".repeat(16 << 10);
    private static final String CHUNK = "x".repeat(128 << 10);
    private static final List<String> STREAMS = List.of("A", "B", "C");

    private final TrainingClient publisher;
    private final TrainingClient subscriber;

    private TrainingLoad(TrainingClient publisher, TrainingClient subscriber) {
        this.publisher = publisher;
        this.subscriber = subscriber;
    }

    /** Creates the streams, which may exist already. In a cluster they get different leaders. */
    public static void createStreams(TrainingEndpoint node, int replicas) throws IOException {
        try (TrainingClient client = new TrainingClient(node)) {
            client.request(API + "INFO", "");
            for (String name : STREAMS) {
                createStream(client, name, name + ".>", replicas, "\"discard\":\"old\"");
            }
            createStream(client, "KV_K", "$KV.K.>", replicas, """
                    "discard":"new","max_msgs_per_subject":1,"allow_rollup_hdrs":true,"deny_delete":true,
                    "allow_direct":true""");
            createStream(client, "D", "D", 1, "\"max_age\":60000000000");
            client.request(API + "STREAM.PURGE.D", "");
            client.request(API + "STREAM.DELETE.D", "");
            client.request(API + "STREAM.NAMES", "{}");
            client.request(API + "STREAM.LIST", "{}");
        }
    }

    private static void createStream(TrainingClient client, String name, String subject, int replicas, String more)
            throws IOException {
        client.request(API + "STREAM.CREATE." + name, """
                {"name":"%s","subjects":["%s"],"storage":"file","retention":"limits","num_replicas":%d,
                 "max_msgs":-1,"max_bytes":-1,"compression":"none","consumer_limits":{},%s}\
                """.formatted(name, subject, replicas, more));
    }

    public static void transferLeader(TrainingEndpoint node) throws IOException {
        try (TrainingClient client = new TrainingClient(node)) {
            client.request(API + "STREAM.LEADER.STEPDOWN." + STREAMS.getFirst(), "");
        }
    }

    public static void round(int number, TrainingEndpoint publishing, TrainingEndpoint subscribing) throws IOException {
        try (TrainingClient publisher = new TrainingClient(publishing);
                TrainingClient subscriber = new TrainingClient(subscribing)) {
            TrainingLoad load = new TrainingLoad(publisher, subscriber);
            subscriber.send("SUB core.* 1\r\nSUB work.> workers 2");
            for (String stream : STREAMS) {
                load.stream(stream, number % 2 == 0);
            }
            load.keyValue(number);
            load.core();
        }
    }

    private void core() throws IOException {
        burst("core.small", "", SMALL, 200);
        burst("core.medium", "", MEDIUM, 100);
        burst("core.large", "", LARGE, 20);
        burst("work.item", "Kind: item", SMALL, 20);
        for (int i = 0; i < 20; i++) {
            publisher.publish("work.request", publisher.newInbox(), "", SMALL);
            publisher.ping();
            subscriber.publish(subscriber.next().reply(), "", "", SMALL);
            subscriber.ping();
            publisher.answer();
        }
        publisher.publish("nobody", publisher.newInbox(), "", "");
        publisher.next();
        subscriber.send("UNSUB 1\r\nUNSUB 2 5");
        subscriber.ping();
    }

    private void burst(String subject, String header, String payload, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            publisher.publish(subject, "", header, payload);
        }
        publisher.ping();
        receive(count, false);
    }

    /** Publishes to a stream while a pull consumer with acknowledgements, or a push consumer without, follows it. */
    private void stream(String name, boolean pull) throws IOException {
        String consumer = "c" + System.nanoTime();
        String path = name + "." + consumer;
        String delivery = "deliver." + consumer;
        String kind = pull
                ? "\"ack_policy\":\"explicit\",\"durable_name\":\"" + consumer + "\""
                : "\"ack_policy\":\"none\",\"mem_storage\":true,\"deliver_subject\":\"" + delivery + "\"";
        subscriber.send("SUB " + delivery + " " + consumer);
        subscriber.request(API + "CONSUMER.CREATE." + path, """
                {"stream_name":"%s","action":"create",
                 "config":{"name":"%s","deliver_policy":"new","replay_policy":"instant",%s}}\
                """.formatted(name, consumer, kind));
        if (pull) {
            subscriber.publish(
                    API + "CONSUMER.MSG.NEXT." + path, delivery, "", "{\"batch\":500,\"expires\":60000000000}");
            subscriber.ping();
        }
        for (int i = 0; i < 40; i++) {
            String header = i % 8 == 0 ? "Nats-Msg-Id: " + consumer + i : "";
            receive(store(name + "." + i / 10, header, i % 2 == 0 ? SMALL : MEDIUM, i % 4 == 3 ? 4 : 1), pull);
        }
        receive(store(name + ".0", "", SMALL, 50) + store(name + ".0", "", LARGE, 4), pull);
        receive(store(name + ".chunk", "", CHUNK, 3), pull);
        publisher.request(API + "STREAM.INFO." + name, "");
        publisher.request(API + "CONSUMER.INFO." + path, "");
        subscriber.send("UNSUB " + consumer);
        subscriber.request(API + "CONSUMER.DELETE." + path, "");
        for (int i = 0; i < 40; i++) {
            store(name + ".0", "", SMALL, 1);
        }
    }

    private void keyValue(int round) throws IOException {
        for (int i = 0; i < 60; i++) {
            String key = "$KV.K.key" + (round * 40 + i);
            store(key, "", SMALL, 1);
            if (i % 3 == 0) {
                publisher.request(API + "DIRECT.GET.KV_K." + key, "");
            }
        }
        publisher.request(API + "CONSUMER.CREATE.KV_K", """
                {"stream_name":"KV_K",
                 "config":{"deliver_policy":"last_per_subject","filter_subject":"$KV.K.>","ack_policy":"none"}}""");
        publisher.request(API + "STREAM.PURGE.KV_K", "{\"filter\":\"$KV.K.*\",\"keep\":30}");
    }

    private int store(String subject, String header, String payload, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            publisher.publish(subject, publisher.newInbox(), header, payload);
        }
        for (int i = 0; i < count; i++) {
            publisher.answer();
        }
        return count;
    }

    private void receive(int count, boolean acknowledge) throws IOException {
        List<String> replies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            replies.add(subscriber.next().reply());
        }
        if (acknowledge) {
            for (String reply : replies) {
                subscriber.publish(reply, "", "", "+ACK");
            }
        }
    }
}
