package io.penstock.accountservice.sync;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NodeRepliesTest {
    @Test
    void aChangeIsCompleteOnlyIfEveryKnownNodeConfirmsAndNoneRefuses() {
        NodeReplies replies = new NodeReplies(new ObjectMapper());
        byte[] confirmed = "{\"server\":{\"id\":\"a\"},\"data\":{\"code\":200}}".getBytes(StandardCharsets.UTF_8);
        byte[] refused = "{\"server\":{\"id\":\"b\",\"name\":\"n2\"},\"error\":{\"description\":\"full\"}}"
                .getBytes(StandardCharsets.UTF_8);

        assertThat(replies.outcome(Set.of("a"), List.of(confirmed)).complete()).isTrue();
        assertThat(replies.outcome(Set.of(), List.of()).complete()).isFalse();
        assertThat(replies.outcome(Set.of("a", "b"), List.of(confirmed, confirmed)))
                .isEqualTo(new NodeClaims.Outcome(2, 1, List.of("node b did not answer")));
        assertThat(replies.outcome(Set.of("a"), List.of(confirmed, refused)))
                .isEqualTo(new NodeClaims.Outcome(2, 1, List.of("node n2: full")));
    }

    @Test
    void eachFigureOfANodeGoesToItsField() {
        NodeReplies replies = new NodeReplies(new ObjectMapper());
        String statsz = """
                {"server":{"name":"n1","tags":["az:a"]},"statsz":{"connections":7,"jetstream":{"config":{"max_storage":1,"max_memory":4},
                 "stats":{"reserved_storage":2,"storage":3,"reserved_memory":5,"memory":6},
                 "plans":{"storage":{"available_bytes":8,"paying_reserved_bytes":9,"paying_used_bytes":10,
                  "free_limit_bytes":11,"free_reserved_bytes":12,"free_used_bytes":13}}}}}""";

        assertThat(replies.capacity(statsz.getBytes(StandardCharsets.UTF_8)))
                .contains(new NodeCapacity(
                        "n1",
                        List.of("az:a"),
                        1,
                        2,
                        3,
                        4,
                        5,
                        6,
                        7,
                        new NodeCapacity.ByPlan(8, 9, 10, 11, 12, 13),
                        null));
        assertThat(replies.capacity("no JSON".getBytes(StandardCharsets.UTF_8))).isEmpty();
    }
}
