package io.penstock.jetstream.region;

import static io.penstock.jetstream.TestingRegions.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingFailover;
import io.penstock.jetstream.TestingGateways;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies between regions, whose round trips are counted in simulated time. */
class DistanceWindowsTest extends TestingFailover {
    private static final int MIB = 1 << 20;

    private void fill(int mib) {
        west.stream("S", "'subjects':['s.>']");
        for (int i = 0; i < 4 * mib; i++) {
            west.client.publish("s.a", null, new byte[0], new byte[MIB / 4]);
            regions.run(SECOND / 1_000);
        }
    }

    /** The most bytes that pass in one round trip while M catches up. */
    private long copy(String config) {
        return copy(config, "M");
    }

    private long copy(String config, String... names) {
        for (String name : names) {
            var _ = east.send("$JS.API.STREAM.CREATE." + name, "{'name':'" + name + "'," + config + "}");
        }
        long most = 0;
        for (int trip = 0; trip < 300; trip++) {
            long before = regions.gateways.carriedBytes;
            regions.run(2 * TestingGateways.LATENCY);
            most = Math.max(most, regions.gateways.carriedBytes - before);
        }
        for (String name : names) {
            assertThat(east.messages(name)).isEqualTo(west.messages("S"));
        }
        return most;
    }

    @Test
    void aMirrorsWindowGrowsWithTheDistance() {
        fill(40);
        assertThat(copy("'mirror':{'name':'S'}")).isGreaterThan(9 * MIB);
    }

    @Test
    void onlyOneMirrorOfAnAccountHasALargeWindow() {
        fill(40);
        assertThat(copy("'mirror':{'name':'S'}", "M", "N", "O")).isLessThan(28L * MIB);
    }

    @Test
    void anIdleMirrorLeavesTheLargeWindowToTheNext() {
        fill(40);
        var _ = copy("'mirror':{'name':'S'}");
        assertThat(copy("'mirror':{'name':'S'}", "N")).isGreaterThan(9 * MIB);
    }

    @Test
    void aStandbyFetchesSeveralPagesInARoundTrip() {
        fill(24);
        assertThat(copy(mirrorOf("S"))).isBetween(6L * MIB, 9L * MIB);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 4, 6})
    void aStandbyFetchesALostPageAgain(int lost) {
        fill(24);
        regions.gateways.largeUntilLoss = lost;
        var _ = copy(mirrorOf("S"));
        assertThat(regions.gateways.largeUntilLoss).isNegative();
    }

    @Test
    void flowControlGoesOnAfterAMessageThatIsLargerThanItsWindow() {
        west.stream("S", "'subjects':['s.>']");
        for (int bytes : List.of(3 * MIB / 2, 5 * MIB, 1)) {
            west.client.publish("s.a", null, new byte[0], new byte[bytes]);
            settle();
        }
        var _ = copy("'mirror':{'name':'S'}");
        assertThat(east.messages("M")).isEqualTo(3);
    }
}
