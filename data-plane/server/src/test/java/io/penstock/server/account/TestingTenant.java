package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.util.List;

/** An account with pooled limits of 10 GiB, on a free or a paid plan, and a client of it on the first node. */
final class TestingTenant implements AutoCloseable {
    static final int MESSAGE_BYTES = 100_000;

    enum Plan {
        FREE("penstock.pooled_limits penstock.free_plan"),
        PAID("penstock.pooled_limits");

        private final String tags;

        Plan(String tags) {
            this.tags = tags;
        }
    }

    /** How many messages were acknowledged, and the error that ended them. */
    record Filled(int messages, JsonNode error) {}

    private final TestingProcessCluster nodes;
    private final TestingIdentities identities;
    private final String name;
    private final String key;
    private TestingClient client;

    TestingTenant(TestingProcessCluster nodes, TestingIdentities identities, String name, Plan plan)
            throws IOException, InterruptedException {
        this.nodes = nodes;
        this.identities = identities;
        this.name = name;
        this.key = identities.addAccount(name);
        change(plan);
        client = nodes.connect(0, name);
    }

    void change(Plan plan) throws IOException, InterruptedException {
        var storage = new JetStreamClaimLimits(256L << 20, 10L << 30, -1, -1, -1, -1, -1, false);
        nodes.push(identities.signed(AccountClaims.builder(key, name)
                .limits(AccountLimits.UNLIMITED.withJetStream(storage))
                .tags(List.of(plan.tags.split(" ")))
                .build()));
    }

    void reconnect() throws IOException, InterruptedException {
        client.close();
        client = nodes.connect(0, name);
    }

    TestingClient client() {
        return client;
    }

    /** Returns the error, which is a missing node if the stream was created. */
    JsonNode create(String stream, int replicas, long maxBytes) {
        return declare("CREATE", stream, replicas, maxBytes);
    }

    JsonNode declare(String verb, String stream, int replicas, long maxBytes) {
        JsonNode answer = client.ask(
                "STREAM." + verb + "." + stream,
                "{\"name\":\"%s\",\"num_replicas\":%d,\"max_bytes\":%d,\"discard\":\"new\"}"
                        .formatted(stream, replicas, maxBytes));
        assertThat(answer.has("type")).as("an answer").isTrue();
        return answer.path("error");
    }

    JsonNode publish(String subject, String payload) {
        return client.request(subject, null, payload, TestingProcessCluster.PATIENCE);
    }

    /** Publishes until a message is refused. */
    Filled fill(String stream) {
        for (int stored = 0; ; stored++) {
            JsonNode ack = publish(stream, payload(stored + 1));
            if (ack.has("error")) {
                return new Filled(stored, ack.get("error"));
            }
            assertThat(ack.path("seq").asInt()).isEqualTo(stored + 1);
        }
    }

    static String payload(int sequence) {
        return "%010d".formatted(sequence).repeat(MESSAGE_BYTES / 10);
    }

    @Override
    public void close() {
        client.close();
    }
}
