package io.penstock.support.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CopyHoldsTest {
    private final JsonNode info = JsonNodeFactory.instance.objectNode();

    private static JsonNode held(boolean held) {
        return JsonNodeFactory.instance.objectNode().put("held", held);
    }

    private boolean hasLasted(CopyHolds.Leaders leaders) {
        try (CopyHolds holds = new CopyHolds(List.of(new CopyOrder.Held(info)), leaders)) {
            return holds.release(info).isPresent();
        }
    }

    @Test
    void aHoldCountsOnlyIfItsLeaderConfirmsIt() {
        assertThat(hasLasted((_, _) -> held(true))).isTrue();
        assertThat(hasLasted((_, _) -> held(false))).isFalse();
        assertThat(hasLasted((_, _) -> {
                    throw new IOException("unknown field");
                }))
                .isFalse();
    }

    @Test
    void aHoldLapsesIfItsLastFeederIsFrozenAgain() {
        for (int times : List.of(1, 2)) {
            var held = new CopyOrder.Held(info, CopyOrder.Keep.REPUBLISHED);
            try (CopyHolds holds = new CopyHolds(List.of(held), (_, _) -> held(true))) {
                for (int i = 0; i < times; i++) {
                    holds.feedersCopied(info);
                }
                assertThat(holds.release(info).isPresent()).isEqualTo(times == 1);
            }
        }
    }

    @Test
    void aCopyThatBreaksOffEndsItsHolds() {
        List<Integer> seconds = new ArrayList<>();
        new CopyHolds(List.of(new CopyOrder.Held(info)), (_, body) -> {
                    seconds.add(body.at("/hold/seconds").asInt());
                    return held(true);
                })
                .close();
        assertThat(seconds).containsExactly(60, 0);
    }
}
