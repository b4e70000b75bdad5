package io.penstock.server;

import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.ConsumerInfo;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.PullRequest;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.jetstream.StreamInfo;
import java.nio.charset.StandardCharsets;

/** Builds the JSON codecs of the JetStream API beside the node's start, so that the first request does not wait for them. */
final class Preload {
    private Preload() {}

    static void start() {
        Thread.ofPlatform().name("preload").daemon().start(Preload::run);
    }

    private static void run() {
        byte[] empty = "{}".getBytes(StandardCharsets.UTF_8);
        JetStreamJson.write(JetStreamJson.tree(JetStreamJson.readOwn(empty, StreamConfig.class)));
        JetStreamJson.prepareWriter(StreamInfo.class);
        JetStreamJson.write(JetStreamJson.readOwn(empty, ConsumerConfig.class));
        JetStreamJson.prepareWriter(ConsumerInfo.class);
        JetStreamJson.readOwn(empty, PullRequest.class);
    }
}
