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

class RequestQueueTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<String> events = new ArrayList<>();
    private final List<RequestId> resent = new ArrayList<>();
    private final RequestQueue queue = new RequestQueue(new RequestQueue.Sender(1), 1, _ -> {});

    @BeforeEach
    void findLeader() {
        queue.leaderChanged(true, 1, 0);
    }

    private RequestId add(String name, Policy policy) {
        OpenRequest request = new OpenRequest(RequestId.Kind.PUBLISH, policy, 1 << 20) {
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
        return queue.add(request, 0);
    }

    private void answer(RequestId id, Outcome outcome) {
        queue.answered(AnswerBatch.decode(AnswerBatch.of(id, outcome)).answers(), 0);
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
    void aNakIsNotRepeatedAndABatchKeepsItsPlace() {
        add("nak", Policy.AT_MOST_ONCE);
        add("a", Policy.REPEATABLE);
        assertThat(queue.mayBypass(SECOND)).isFalse();
        add("batch", Policy.UNNUMBERED);
        queue.leaderChanged(true, 2, 0);
        IntStream.range(0, 3).forEach(queue::step);
        answer(resent.getFirst(), Outcome.STORED);
        queue.step(3);
        assertThat(events).containsExactly("resent a", "answered a", "routed batch");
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
