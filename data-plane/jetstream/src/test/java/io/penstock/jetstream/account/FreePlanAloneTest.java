package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node alone of 100,000 bytes, of which free accounts get 40 percent. Account A is on a free plan. */
class FreePlanAloneTest {
    private final TestingSimNode node = new TestingSimNode();

    @BeforeEach
    void start() {
        node.options =
                node.options.toBuilder().maxStorage(100_000).freePlanPercent(40).build();
        node.limits = TestingSimNode.UNLIMITED.withFreePlan(true);
        node.start();
    }

    private PlanRoom plans() {
        return node.hosts.accounts().plans();
    }

    /** Counts the messages and the reservation of another account. */
    private void other(String account, boolean free, long stored, long reserved) {
        plans().limitsChanged(account, TestingSimNode.UNLIMITED.withFreePlan(free));
        plans().add(account, false, stored, reserved, Math.max(0, reserved - stored));
    }

    private long fill(String subject) {
        JsonNode ack;
        do {
            ack = node.publish(subject, "x".repeat(60));
        } while (error(ack) == 0);
        assertThat(ack.at("/error/description").asText()).contains("free plan");
        return plans().freeUsed(false);
    }

    @Test
    void onlyAPayingAccountNeedsRoomForItsReservationBesideTheMessagesOfFreeOnes() {
        assertThat(error(node.create("S", "'max_bytes':900000"))).isZero();
        assertThat(error(node.api("STREAM.DELETE.S", ""))).isZero();

        other("F", true, 30_000, 900_000);
        node.hosts.enable("A", node.client, TestingSimNode.UNLIMITED);
        assertThat(error(node.create("S", "'max_bytes':70001"))).isEqualTo(10047);
        assertThat(error(node.create("S", "'max_bytes':70000"))).isZero();
    }

    @Test
    void aLargeAccountStopsATenthEarlyAndASmallOneGoesOn() {
        node.create("S", "");
        assertThat(fill("S")).isBetween(35_800L, 36_000L);

        node.api("STREAM.PURGE.S", "");
        other("F", true, 36_000, 0);
        assertThat(fill("S")).isBetween(36_200L, 36_500L);
    }

    @Test
    void freeAccountsLeaveWhatPayersHaveReservedAndATenthOfTheNode() {
        other("P", false, 10_000, 70_000);
        assertThat(plans().figures(false).freeLimit()).isEqualTo(20_000);

        plans().limitsChanged("P", null);
        assertThat(plans().figures(false).freeLimit()).isEqualTo(40_000);
    }

    @Test
    void aDiskThatIsSmallerThanMaxFileLowersTheLimit() {
        other("F", true, 10_000, 0);
        plans().watchDisk(() -> 40_000);

        assertThat(plans().figures(false).freeLimit()).isEqualTo(20_000);
    }

    @Test
    void keysCanBeDeletedWithoutRoom() {
        node.create("KV_b", "'subjects':['$KV.b.>'],'max_msgs_per_subject':1,'allow_rollup_hdrs':true");
        node.publish("$KV.b.k", "value");
        other("F", true, 40_000, 0);

        assertThat(error(node.publish("$KV.b.k", "other"))).isEqualTo(10023);
        assertThat(error(node.publish("$KV.b.k", "", "KV-Operation", "DEL"))).isZero();
    }

    @Test
    void aRestoreNeedsRoomForItsMessages() {
        AccountContext account = node.hosts.control().account("A").context();
        StreamConfig config = StreamConfig.builder().name("S").numReplicas(1).build();

        Resources.checkRestore(account, config, 36_000);
        assertThatThrownBy(() -> Resources.checkRestore(account, config, 36_001))
                .isInstanceOfSatisfying(
                        JsException.class,
                        e -> assertThat(e.error().description()).contains("insufficient storage", "free plan"));
    }
}
