package io.penstock.controlplane.streams.schema;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Stream S was created at `t1`. Its row has generation 2 and the digest `d`. */
class SeenStreamTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            # state | created | origin | origin's digest | status                   | differs
                      |    |   |   |                          | false
                      |    |   |   | schemas:{state:'ready'}  | true
                      |    | O | d |                          | true
                      |    | O |   |                          | false
            PENDING   | t1 |   |   |                          | true
            NO_STREAM | t1 |   |   |                          | true
            FAILED    | t1 |   |   | schemas:{generation:1}   | false
            CONFLICT  | t1 |   |   |                          | false
            CONFLICT  | t0 |   |   |                          | true
            SYNCED    | t0 |   |   |                          | true
            SYNCED    | t1 |   |   |                          | false
            SYNCED    | t1 |   |   | schemas:{generation:2}   | false
            SYNCED    | t1 |   |   | schemas:{generation:1}   | true
            SYNCED    | t1 | O | d |                          | false
            SYNCED    | t1 | O | e |                          | true
            """)
    void tellsWhenItsBindingsNeedWork(
            BindingState state, String created, String origin, String digest, String status, boolean differs) {
        Map<String, BindingRows.Progress> rows = new HashMap<>();
        if (state != null) {
            rows.put("S", new BindingRows.Progress("S", state, null, origin, false, 1, 2, created, true, "d"));
        }
        if (digest != null) {
            rows.put(
                    "O",
                    new BindingRows.Progress("O", BindingState.SYNCED, null, null, false, 1, 2, "t0", true, digest));
        }
        StreamInfo info =
                new StreamInfo(json("created:'t1',config:{name:'S'" + (origin == null ? "}" : ",mirror:{name:'O'}}")));

        assertThat(new SeenStream(info, status == null ? MissingNode.getInstance() : json(status)).differsFrom(rows))
                .isEqualTo(differs);
    }

    @Test
    void aMirrorOfAnotherAccountFollowsNoBindingsHere() {
        assertThat(new SeenStream(new StreamInfo(json("config:{mirror:{name:'O',external:{api:'X'}}}"))).origin())
                .isNull();
    }
}
