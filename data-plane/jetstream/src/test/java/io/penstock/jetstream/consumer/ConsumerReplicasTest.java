package io.penstock.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.Answers;
import io.penstock.jetstream.TestingMembers;
import org.junit.jupiter.api.Test;

class ConsumerReplicasTest {
    @Test
    void aConsumerShowsAsManyReplicasAsItsConfigurationSays() {
        TestingMembers cluster = new TestingMembers(3, 3, 3, "");
        cluster.awaitGroups(3);
        String leader = cluster.create("S", 3, "").at("/cluster/leader").asText();
        for (int asked = 0; asked <= 3; asked++) {
            String config = "{\"stream_name\":\"S\",\"config\":{\"durable_name\":\"c" + asked
                    + "\",\"ack_policy\":\"explicit\",\"num_replicas\":" + asked + "}}";
            JsonNode made = cluster.api("CONSUMER.CREATE.S.c" + asked, config);
            JsonNode info = cluster.api("CONSUMER.INFO.S.c" + asked, "");
            for (JsonNode answer : new JsonNode[] {made, info}) {
                assertThat(answer.at("/config/num_replicas").asInt()).isEqualTo(asked);
                assertThat(Answers.replicas(answer))
                        .hasSize(asked == 0 ? 3 : asked)
                        .contains(leader);
                assertThat(answer.get("cluster").has("raft_group")).isEqualTo(asked != 1);
            }
        }
    }
}
