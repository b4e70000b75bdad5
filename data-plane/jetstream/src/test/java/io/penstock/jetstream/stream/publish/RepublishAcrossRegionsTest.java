package io.penstock.jetstream.stream.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.StreamSubjects;
import io.penstock.jetstream.TestingFailover;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Stream S in the west republishes into stream T in the east. The link between them drops the second message. */
class RepublishAcrossRegionsTest extends TestingFailover {
    @BeforeEach
    void create() {
        regions.gateways.taker = new StreamSubjects("T", List.of("t.*"));
        east.stream("T", "'subjects':['t.*']");
        west.stream("S", "'subjects':['s.*'],'republish':{'src':'s.*','dest':'t.$1'}");
        settle();
        publish(west, 1, 1);
        settle();
        regions.gateways.silent.add("east");
    }

    private List<String> afterTheLoss() {
        publish(west, 2, 2);
        regions.heal();
        publish(west, 3, 3);
        settle();
        return payloads(eastRegion, "T");
    }

    @Test
    void aLostMessageIsRepeated() {
        assertThat(afterTheLoss()).containsExactly("1", "2", "3");
    }

    @Test
    void aRegionThatWouldStoreARepeatGetsNone() {
        westRegion.hosts.accounts().regionUpgraded("east", false);
        assertThat(afterTheLoss()).containsExactly("1", "3");
    }
}
