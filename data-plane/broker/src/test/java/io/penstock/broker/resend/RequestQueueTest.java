package io.penstock.broker.resend;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.AnswerBatch;
import io.penstock.broker.internal.AnswerBatch.Outcome;
import io.penstock.broker.internal.RequestId;
import io.penstock.broker.resend.OpenRequest.Policy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestQueueTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<String> events = new ArrayList<>();
    private final List<RequestId> resent = new ArrayList<>();
    private final RequestQueue queue =
            new RequestQueue(new RequestQueue.Sender(1), 1, _ -> {}, () -> events.add("found lost"));
    private long now;

    @BeforeEach
    void findLeader() {
        queue.leaderChanged(true, 1, 0);
    }

    private RequestId add(String name, Policy policy) {
        return add(name, policy, RequestId.Kind.PUBLISH);
    }

    private RequestId add(String name, Policy policy, RequestId.Kind kind) {
        OpenRequest request = new OpenRequest(kind, policy, 1 << 20) {
            @Override
            protected boolean isOfClosedConnection() {
                return name.startsWith("closed");
            }

            @Override
            protected boolean awaitsAck() {
                return name.startsWith("awaited");
            }

            @Override
            protected void giveUp() {
                if (awaitsAck()) {
                    events.add("gave up " + name);
                }
            }

            @Override
            protected void send(RequestId id) {
                resent.add(id);
                events.add("resent " + name);
            }

            @Override
            protected void route() {
                events.add("routed " + name);
            }

            @Override
            protected void refuse() {
                events.add("refused " + name);
            }

            @Override
            protected void answer(byte[] headers, byte[] payload) {
                events.add("answered " + name);
            }
        };
        return queue.add(request, now);
    }

    private void answer(RequestId id, Outcome outcome) {
        queue.answered(AnswerBatch.decode(AnswerBatch.of(id, outcome)).answers(), now);
    }

    private void stepAfter(long nanos) {
        now += nanos;
        queue.step(now);
    }

    /** A publish is under way when the leader changes. */
    private void assertTheNextPublishIsResent() {
        events.clear();
        add("a", Policy.REPEATABLE);
        queue.leaderChanged(true, 9, now);
        stepAfter(0);
        assertThat(events).containsExactly("resent a");
    }

    @Test
    void aLostNakDoesNotShortenTheNextWait() {
        add("nak", Policy.AT_MOST_ONCE);
        queue.leaderChanged(true, 2, now);
        stepAfter(0);
        stepAfter(5 * SECOND);

        assertTheNextPublishIsResent();
    }

    private void timeOut() {
        add("lost", Policy.REPEATABLE);
        queue.leaderChanged(false, 1, now);
        stepAfter(0);
        stepAfter(4 * SECOND);
    }

    @Test
    void aTimeoutDoesNotShortenTheWaitForANewLeader() {
        timeOut();

        assertTheNextPublishIsResent();
    }

    @Test
    void requestsFailWithoutAWaitForOneSecondAfterATimeout() {
        timeOut();
        add("soon", Policy.REPEATABLE);
        stepAfter(0);
        stepAfter(SECOND);
        add("later", Policy.REPEATABLE);
        stepAfter(0);

        assertThat(events).containsExactly("routed soon");
    }

    @Test
    void aLeadersStallDoesNotLengthenThePauseBeforeTheNextAttempt() {
        answer(add("a", Policy.REPEATABLE), Outcome.NOT_TAKEN);
        stepAfter(0);
        stepAfter(SECOND);
        answer(resent.getLast(), Outcome.NOT_TAKEN);
        stepAfter(SECOND / 200);

        assertThat(events).containsExactly("resent a", "resent a");
    }

    @Test
    void aPublishThatASilentLeaderGotLastReachesASuccessorThatComesLate() {
        add("sent", Policy.REPEATABLE);
        assertThat(queue.leaderLost(true, now)).isTrue();
        assertThat(add("later", Policy.REPEATABLE)).isNull();
        stepAfter(0);
        stepAfter(3 * SECOND);
        assertThat(queue.leaderLost(true, now)).isTrue();

        queue.leaderChanged(true, 2, now);
        stepAfter(0);
        answer(resent.getLast(), Outcome.STORED);
        stepAfter(0);
        assertThat(events).containsExactly("resent sent", "answered sent", "resent later");
    }

    @Test
    void withoutALeaderTheWaitEndsInTimeOrWithTheStream() {
        add("sent", Policy.REPEATABLE);
        assertThat(queue.leaderLost(true, now)).isTrue();
        add("later", Policy.REPEATABLE);
        stepAfter(0);
        stepAfter(4 * SECOND);
        assertThat(events).containsExactly("routed later");
        assertThat(queue.leaderLost(true, now)).isFalse();

        queue.leaderChanged(true, 2, now);
        add("of a deleted stream", Policy.REPEATABLE);
        assertThat(queue.leaderLost(false, now)).isFalse();
        assertThat(queue.hasOpenRequests()).isFalse();
    }

    @Test
    void aLostRequestIsSentOnceMoreAndReported() {
        add("a", Policy.REPEATABLE);
        stepAfter(3 * SECOND - 1);
        assertThat(events).isEmpty();
        stepAfter(1);
        stepAfter(10 * SECOND);
        answer(resent.getFirst(), Outcome.STORED);
        assertThat(queue.isIdle()).isFalse();
        stepAfter(3 * SECOND);

        assertThat(events).containsExactly("resent a", "answered a", "found lost");
        assertThat(queue.isIdle()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSlowAnswerIsNotReportedAsLost(boolean overtaken) {
        RequestId first = add("a", Policy.REPEATABLE);
        stepAfter(3 * SECOND);
        answer(overtaken ? resent.getFirst() : first, Outcome.STORED);
        stepAfter(3 * SECOND - 1);
        answer(overtaken ? first : resent.getFirst(), Outcome.STORED);
        stepAfter(3 * SECOND);

        assertThat(events).containsExactly("resent a", "answered a");
    }

    @Test
    void aSilentLeaderGetsNoPullTwice() {
        add("pull", Policy.REPEATABLE, RequestId.Kind.PULL);
        stepAfter(3 * SECOND);

        assertThat(events).isEmpty();
    }

    @Test
    void onlyADelayedPublishOfAClosedConnectionHoldsUpOtherQueues() {
        add("open", Policy.REPEATABLE);
        now = 7;
        add("closed", Policy.REPEATABLE);

        assertThat(queue.oldestOfClosedConnections(now)).isEqualTo(RequestQueue.NONE);
        assertThat(queue.oldestOfClosedConnections(SECOND)).isEqualTo(7);
    }

    @Test
    void aNewLeaderThatAnswersNeedsOnlyToBeSentThePublishOfAClosedConnection() {
        add("closed probe", Policy.REPEATABLE);
        now = 7;
        add("closed", Policy.REPEATABLE);
        queue.leaderChanged(true, 2, now);
        stepAfter(0);
        assertThat(queue.oldestOfClosedConnections(now)).isZero();
        answer(resent.getFirst(), Outcome.STORED);
        assertThat(queue.oldestOfClosedConnections(now)).isEqualTo(7);
        stepAfter(0);

        assertThat(queue.oldestOfClosedConnections(now)).isEqualTo(RequestQueue.NONE);
    }

    @Test
    void aHeldRequestWaitsWithoutTimingOut() {
        queue.holdAfter(0);
        now = 1;
        assertThat(add("a", Policy.REPEATABLE)).isNull();
        stepAfter(0);
        stepAfter(3 * SECOND);
        assertThat(events).isEmpty();
        queue.holdAfter(RequestQueue.NONE);
        stepAfter(2 * SECOND);

        assertThat(events).containsExactly("resent a");
    }

    @Test
    void onlyASuccessCountsFromAnEarlierTransmission() {
        RequestId first = add("a", Policy.REPEATABLE);
        queue.leaderChanged(true, 2, 0);
        queue.step(0);
        answer(first, Outcome.REFUSED);
        assertThat(events).containsExactly("resent a");
        answer(first, Outcome.STORED);
        answer(resent.getFirst(), Outcome.STORED);
        assertThat(events).containsExactly("resent a", "answered a");
    }

    @Test
    void afterTheWaitOnlyWhatNoLeaderTookIsRefused() {
        RequestId stored = add("a", Policy.REPEATABLE);
        RequestId missed = add("b", Policy.REPEATABLE);
        queue.leaderChanged(false, 1, 0);
        add("c", Policy.REPEATABLE);
        queue.step(0);
        queue.step(4 * SECOND);
        answer(stored, Outcome.STORED);
        answer(missed, Outcome.NOT_TAKEN);
        assertThat(events).containsExactly("routed c", "answered a", "refused b");
    }

    @Test
    void everyAwaitedPublishGetsAnAnswerWhenNoLeaderComes() {
        add("awaited sent", Policy.REPEATABLE);
        queue.leaderChanged(false, 1, now);
        add("awaited unsent", Policy.REPEATABLE);
        stepAfter(0);
        stepAfter(4 * SECOND);
        assertThat(events).containsExactly("refused awaited unsent");
        stepAfter(4 * SECOND);

        assertThat(events).containsExactly("refused awaited unsent", "gave up awaited sent");
        assertThat(queue.isIdle()).isTrue();
    }

    @Test
    void aPublishWithoutAnOutcomeIsGivenUp() {
        answer(add("awaited forgotten", Policy.REPEATABLE), Outcome.DONE);
        add("awaited swallowed", Policy.REPEATABLE);
        stepAfter(61 * SECOND);

        assertThat(events).containsExactly("gave up awaited forgotten", "gave up awaited swallowed");
    }

    @Test
    void aPublishWithoutACopyFailsInsteadOfBeingResent() {
        add("awaited lost", Policy.UNKEPT);
        answer(add("awaited declined", Policy.UNKEPT), Outcome.NOT_TAKEN);
        queue.leaderChanged(true, 2, now);
        stepAfter(0);
        stepAfter(0);
        stepAfter(4 * SECOND);

        assertThat(events).containsExactly("refused awaited declined", "gave up awaited lost");
    }

    @Test
    void aNakIsNotRepeatedAndABatchKeepsItsPlace() {
        add("nak", Policy.AT_MOST_ONCE);
        add("a", Policy.REPEATABLE);
        assertThat(queue.mayBypass(SECOND)).isFalse();
        add("batch", Policy.UNNUMBERED, RequestId.Kind.BATCH);
        queue.leaderChanged(true, 2, 0);
        IntStream.range(0, 3).forEach(queue::step);
        answer(resent.getFirst(), Outcome.STORED);
        queue.step(3);
        assertThat(events).containsExactly("resent a", "answered a", "routed batch");
    }

    @Test
    void aBatchWaitsWhileItsLeaderIsSilentAndIsNotRepeated() {
        add("sent batch", Policy.AT_MOST_ONCE, RequestId.Kind.BATCH);
        now = SECOND;
        assertThat(add("later batch", Policy.AT_MOST_ONCE, RequestId.Kind.BATCH))
                .isNull();
        queue.leaderChanged(true, 2, now);
        stepAfter(0);
        stepAfter(0);
        assertThat(events).containsExactly("resent later batch");
    }

    @Test
    void aPublisherPausesEarlyWhileItsAccountIsShortOfMemory() {
        RequestId id = add("a", Policy.REPEATABLE);
        assertThat(queue.isFull(false)).isFalse();
        assertThat(queue.isFull(true)).isTrue();
        queue.resumeLater(() -> events.add("resumed"));
        queue.step(0);
        answer(id, Outcome.STORED);
        assertThat(events).containsExactly("answered a", "resumed");
    }

    @Test
    void aMarkCarriesItsIdWithoutBlanks() {
        RequestId id = new RequestId(RequestId.Kind.GET, Long.MAX_VALUE, 32, 0, 13, 1L << 40, 0, 10, true);
        byte[] mark = ResendMark.RESENT.encode(id);
        assertThat(mark).doesNotContain(' ', '\t', '\r', '\n');
        assertThat(ResendMark.of(mark, 0, mark.length)).isEqualTo(ResendMark.RESENT);
        assertThat(ResendMark.decode(mark, 0)).isEqualTo(id);
    }
}
