package io.penstock.controlplane.streams.schema;

import static io.penstock.controlplane.testing.SampleOf.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.clients.broker.StreamInfo;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Stream S was created at `t1`. A row has generation 2. */
class SeenStreamTest {
    private static final String PLAIN = "created:'t1',config:{name:'S'}";
    private static final String RECREATED = "created:'t2',config:{name:'S'}";
    private static final String MIRROR = "created:'t1',config:{name:'S',mirror:{name:'O'}}";

    private final Map<String, BindingRows.Progress> rows = new HashMap<>();

    @Test
    void aStreamWithoutARowNeedsWorkOnlyIfItHasSchemas() {
        assertThat(needsWork(PLAIN)).isFalse();
        assertThat(needsWork(PLAIN, "schemas:{state:'ready'}")).isTrue();
    }

    @Test
    void aMirrorWithoutARowNeedsWorkOnlyIfItsOriginIsBound() {
        assertThat(needsWork(MIRROR)).isFalse();

        row("O", BindingState.SYNCED, null, "digest");
        assertThat(needsWork(MIRROR)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"PENDING", "NO_STREAM"})
    void anUnfinishedRowAlwaysNeedsWork(BindingState state) {
        row("S", state, null, "digest");

        assertThat(needsWork(PLAIN)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILED", "CONFLICT", "SYNCED"})
    void aFinishedRowNeedsWorkOnceItsStreamIsRecreated(BindingState state) {
        row("S", state, null, "digest");

        assertThat(needsWork(PLAIN)).isFalse();
        assertThat(needsWork(RECREATED)).isTrue();
    }

    @Test
    void aFailedRowIsNotTriedAgainForAnotherGeneration() {
        row("S", BindingState.FAILED, null, "digest");

        assertThat(needsWork(PLAIN, "schemas:{generation:1}")).isFalse();
    }

    @Test
    void aSyncedRowNeedsWorkIfTheNodeHasAnotherGeneration() {
        row("S", BindingState.SYNCED, null, "digest");

        assertThat(needsWork(PLAIN, "schemas:{generation:2}")).isFalse();
        assertThat(needsWork(PLAIN, "schemas:{generation:1}")).isTrue();
    }

    @Test
    void aSyncedMirrorNeedsWorkOnceItsOriginsBindingsChange() {
        row("S", BindingState.SYNCED, "O", "digest");
        row("O", BindingState.SYNCED, null, "digest");
        assertThat(needsWork(MIRROR)).isFalse();

        row("O", BindingState.SYNCED, null, "changed");
        assertThat(needsWork(MIRROR)).isTrue();
    }

    @Test
    void aMirrorOfAnotherAccountFollowsNoBindingsHere() {
        assertThat(new SeenStream(new StreamInfo(json("config:{mirror:{name:'O',external:{api:'X'}}}"))).origin())
                .isNull();
    }

    private void row(String stream, BindingState state, String origin, String digest) {
        rows.put(stream, new BindingRows.Progress(stream, state, null, origin, false, 1, 2, "t1", true, digest));
    }

    private boolean needsWork(String info) {
        return new SeenStream(new StreamInfo(json(info))).differsFrom(rows);
    }

    private boolean needsWork(String info, String status) {
        return new SeenStream(new StreamInfo(json(info)), json(status)).differsFrom(rows);
    }
}
