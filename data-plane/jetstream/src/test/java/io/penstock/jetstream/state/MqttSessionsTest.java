package io.penstock.jetstream.state;

import static io.penstock.jetstream.state.TestingRecords.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.state.mqtt.MqttApplier;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttOutcome.Published;
import io.penstock.jetstream.state.mqtt.MqttOutcome.Status;
import io.penstock.jetstream.state.mqtt.MqttOwner;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttStep.Kind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class MqttSessionsTest {
    private TestingQueue queue = new TestingQueue("'discard':'old'");

    @Test
    void aRepeatedAttachChangesNothingAndCannotUndoATakeover() {
        MqttRecord.Attach first = queue.connect("c", false, 60, 0);
        queue.apply(first);
        queue.attach("c");
        MqttRecord.Attach second = queue.connect("c", true, 60, 0);
        MqttOutcome taken = queue.apply(second);
        long hash = queue.machine.stateHash();

        assertThat(queue.apply(first)).isEqualTo(Status.STALE);
        assertThat(queue.apply(second))
                .isEqualTo(taken)
                .isEqualTo(new MqttOutcome.Attached(queue.table().session("c")));
        assertThat(queue.machine.stateHash()).isEqualTo(hash);
    }

    @Test
    void refusesARepeatedAttachAfterAnotherNodeHadTheSession() {
        MqttRecord.Attach first = queue.connect("c", false, 60, 0);
        queue.apply(first);
        queue.apply(new MqttRecord.Attach("c", new MqttOwner("n2", 1), false, 60, TestingQueue.NONE, 0, 1));
        MqttSessionState session = queue.table().session("c");
        queue.apply(new MqttRecord.Detach(session.id(), session.epoch(), true, -1));
        queue.move();

        assertThat(queue.apply(first)).isEqualTo(Status.STALE);
    }

    @Test
    void aRefusedPublishIsNotAcknowledgedWhenItsRequestIsRepeated() {
        queue = new TestingQueue("'discard':'new','max_msgs':1");
        MqttSessionState session = queue.attach("c", "a");
        queue.publish(session, 1, 0);
        assertThat(queue.publish(session, 2, 5)).isInstanceOf(MqttOutcome.Refused.class);
        queue.step(session, Kind.SENT_QOS1, 1);
        queue.step(session, Kind.DONE, 1);
        queue.publish(session, 3, 0);
        queue.move();

        assertThat(queue.publish(session, 1, 0)).isInstanceOf(Published.class);
        assertThat(queue.publish(session, 2, 5)).isEqualTo(Status.LIMIT);
        assertThat(queue.publish(session, 3, 0)).isInstanceOf(Published.class);
        assertThat(queue.table().session("c").openPacketIds()).isZero();
        assertThat(queue.held()).containsExactly(2L);
    }

    @Test
    void aDueWillIsQueuedOnce() {
        queue.attach("watcher", "a");
        queue.apply(queue.connect("c", true, 0, 0));
        queue.apply(new MqttRecord.Remove("c"));
        var will = new MqttRecord.QueueWill(
                queue.table().dueWills().iterator().next().id(), TestingQueue.message("a"));

        assertThat(queue.apply(will)).isEqualTo(new Published(1, false));
        queue.move();
        assertThat(queue.apply(will)).isEqualTo(new Published(1, true));
        queue.apply(new MqttRecord.WillDone(will.will()));
        assertThat(queue.apply(will)).isEqualTo(Status.STALE);
        assertThat(queue.held()).containsExactly(1L);
    }

    @Test
    void boundsSessionsGroupsAndFilters() {
        queue.maxSessions = 2;
        MqttSessionState session = queue.attach("c");
        assertThat(queue.subscribe(session, "$share/g/a", "$share/h/a")).isEqualTo(Status.LIMIT);
        assertThat(queue.table().groupCount()).isZero();
        assertThat(queue.table().session("c").subscriptions()).isEmpty();
        queue.subscribe(session, "$share/g/a");
        assertThat(queue.apply(queue.connect("d", true, 0, -1))).isEqualTo(Status.LIMIT);
        for (int i = 1; i < MqttSessionState.MAX_FILTERS; i++) {
            assertThat(queue.subscribe(session, "t/" + i)).isInstanceOf(MqttOutcome.Changed.class);
        }
        assertThat(queue.subscribe(session, "more")).isEqualTo(Status.LIMIT);
        assertThat(queue.subscribe(session, "t/1")).isEqualTo(new MqttOutcome.Changed(1));
        assertThat(queue.apply(queue.connect("c", true, 0, -1))).isInstanceOf(MqttOutcome.Attached.class);
    }

    @Test
    void aRepeatedChangeOfSubscriptionsSaysWhereItTookEffect() {
        MqttSessionState session = queue.attach("c", "a");
        queue.publish(session, 1, 0);
        MqttOutcome subscribed = queue.subscribe(session, "a", "#");
        queue.publish(session, 2, 0);
        assertThat(queue.subscribe(session, "a", "#")).isEqualTo(subscribed).isEqualTo(new MqttOutcome.Changed(2));

        MqttRecord removal = new MqttRecord.Change(session.id(), session.epoch(), List.of(), List.of("a"), 0);
        MqttOutcome removed = queue.apply(removal);
        queue.publish(session, 3, 0);
        assertThat(queue.apply(removal)).isEqualTo(removed).isEqualTo(new MqttOutcome.Changed(3));

        queue.apply(new MqttRecord.Drained(session.id(), session.epoch(), 3));
        assertThat(queue.apply(removal)).isEqualTo(new MqttOutcome.Changed(4));
    }

    @Test
    void boundsUnpublishedWills() {
        for (int i = 0; i <= MqttApplier.MAX_DUE_WILLS; i++) {
            queue.apply(queue.connect("c", true, 0, 0));
        }
        assertThat(queue.apply(queue.connect("c", true, 0, 0))).isEqualTo(Status.LIMIT);
        assertThat(queue.table().dueWills()).hasSize(MqttApplier.MAX_DUE_WILLS);
    }

    @Test
    void removesABacklogInSlicesThatContinueAfterAMove() {
        MqttSessionState session = queue.attach("c", "a");
        for (int number = 1; number <= 3 * Retention.SLICE; number++) {
            queue.publish(session, number, 0);
        }
        queue.apply(new MqttRecord.Remove("c"));
        queue.move();

        assertThat(queue.cleanUp()).isEqualTo(3);
        assertThat(queue.held()).isEmpty();
    }

    @Test
    void keepsABroadcastUntilTheLastSessionHasItAndExpiresSessionsInSlices() {
        long empty = queue.machine.memoryBytes();
        List<MqttSessionState> fleet = new ArrayList<>();
        for (int i = 0; i < 10_000; i++) {
            fleet.add(queue.attach("device-" + i, "a", "device/" + i + "/#"));
        }
        assertThat((queue.machine.memoryBytes() - empty) / fleet.size()).isBetween(1_000L, 4_096L);
        assertThat(queue.machine.encodedBytes())
                .isBetween((long) StreamCopy.rest(queue.machine).get().length, StreamCopy.MAX_REST_BYTES / 10L);
        queue.publish(fleet.getFirst(), 1, 0);
        for (MqttSessionState session : fleet) {
            queue.step(session, Kind.SENT_QOS1, 1);
            assertThat(queue.machine.store().state().messages()).isOne();
            queue.step(session, Kind.DONE, 1);
            queue.apply(new MqttRecord.Detach(session.id(), session.epoch(), false, -1));
        }
        assertThat(queue.held()).isEmpty();

        queue.now += 60 * SECOND;
        queue.apply(new MqttRecord.Expire());
        assertThat(queue.table().sessionCount()).isEqualTo(fleet.size() - MqttApplier.MAX_EXPIRED_PER_RECORD);
    }

    @Test
    void aConsumerOfTheQueueCannotRemoveWhatSessionsNeed() {
        queue.publish(queue.attach("c", "a"), 1, 0);
        TestingRecords.apply(queue.machine, queue.now, TestingRecords.consumer("C", "'ack_policy':'none'"));
        TestingRecords.apply(
                queue.machine, queue.now, TestingRecords.progress(queue.machine.consumer("C"), ops -> ops.deliver(1)));
        TestingRecords.apply(queue.machine, queue.now, TestingRecords.deleteConsumer("C"));
        assertThat(queue.held()).containsExactly(1L);
    }
}
