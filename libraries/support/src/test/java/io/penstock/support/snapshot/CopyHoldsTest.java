package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyHoldsTest {
    private final JsonNode info = JsonNodeFactory.instance.objectNode().set("state", state(5, 3));

    private static JsonNode state(long last, long messages) {
        return JsonNodeFactory.instance.objectNode().put("last_seq", last).put("messages", messages);
    }

    private static JsonNode held(boolean held) {
        return JsonNodeFactory.instance.objectNode().put("held", held);
    }

    private boolean isWhole(CopyHolds.Leaders leaders, JsonNode copied) {
        try (CopyHolds holds = new CopyHolds(List.of(new CopyOrder.Held(info, false)), leaders)) {
            return holds.release(info, copied);
        }
    }

    @Test
    void aCopyIsInDoubtOnlyIfItsHoldHasLapsedAndMessagesHaveLeft() {
        CopyHolds.Leaders older = (_, _) -> {
            throw new IOException("unknown field");
        };
        assertThat(isWhole((_, _) -> held(true), state(5, 2))).isTrue();
        assertThat(isWhole((_, _) -> held(false), state(9, 7))).isTrue();
        assertThat(isWhole((_, _) -> held(false), state(6, 3))).isFalse();
        assertThat(isWhole(older, state(5, 3))).isTrue();
        assertThat(isWhole(older, state(5, 2))).isFalse();
    }

    @Test
    void aCopyThatBreaksOffEndsItsHolds() {
        List<Integer> seconds = new ArrayList<>();
        new CopyHolds(List.of(new CopyOrder.Held(info, false)), (_, body) -> {
                    seconds.add(body.at("/hold/seconds").asInt());
                    return held(true);
                })
                .close();
        assertThat(seconds).containsExactly(60, 0);
    }
}
