package io.penstock.broker.pull;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;
import io.penstock.broker.internal.StreamLeaders.Leader;
import io.penstock.broker.pull.InboxPulls.Verdict;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.PullRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

class InboxPullsTest implements InboxPulls.Streams {
    private static final String SUBJECT = "$JS.API.CONSUMER.MSG.NEXT.S.c";
    private static final Leader FIRST = new Leader("g", "n1", 1);
    private static final Leader SECOND = new Leader("g", "n2", 2);
    private static final long SECOND_NANOS = 1_000_000_000L;

    private long now;
    private boolean frozen;
    private Leader leader = FIRST;
    private final InboxPulls inbox = new InboxPulls(() -> now);
    private final List<PullTicket> resent = new ArrayList<>();
    private final AtomicLong charged = new AtomicLong();
    private final OrderedRestarts restarts =
            new OrderedRestarts(bytes -> charged.addAndGet(bytes) > 0, bytes -> charged.addAndGet(-bytes));

    @Override
    public boolean isServed(String subject) {
        return leader != null;
    }

    @Override
    public Leader leader(String subject) {
        return leader;
    }

    @Override
    public BooleanSupplier staleLeader(String subject, String node) {
        return () -> frozen;
    }

    private static Slice slice(String text) {
        Slice slice = new Slice();
        slice.set(text.getBytes(US_ASCII));
        return slice;
    }

    private static PullRequest request(String body) throws InvalidJsonException {
        return PullBody.parse(body.replace('\'', '"').getBytes(US_ASCII));
    }

    /** A request that its leader has confirmed. */
    private PullTicket pull(String body) throws InvalidJsonException {
        return pull(SUBJECT, body);
    }

    private PullTicket pull(String subject, String body) throws InvalidJsonException {
        PullTicket ticket = inbox.add(subject, "in", request(body), this);
        ticket.sent(leader);
        return ticket;
    }

    /** Deliveries of 100 bytes by the present leader. */
    private void deliver(int count) {
        for (int i = 0; i < count; i++) {
            assertThat(deliveredBy(leader.node())).isTrue();
        }
    }

    private boolean deliveredBy(String node) {
        return inbox.take(slice("in"), slice("$JS.ACK.S.c.1.1.1.1.0"), 100, node);
    }

    /** A status of the first leader. */
    private Verdict status(String text) {
        return inbox.takeStatus(slice("in"), slice("NATS/1.0 " + text + "\r\n\r\n"), "n1", true);
    }

    private static String counts(int messages, int bytes) {
        return "\r\nNats-Pending-Messages: " + messages + "\r\nNats-Pending-Bytes: " + bytes;
    }

    private void lose(String node) {
        inbox.leaderLost((_, _) -> true, node, this);
    }

    /** The leader answers a cancellation at once. */
    private List<String> resume(Leader next) {
        List<String> shown = check(next);
        if (shown.removeIf(action -> action.startsWith("cancel "))) {
            answerCancellation();
            shown.addAll(check(next));
        }
        return shown;
    }

    private void answerCancellation() {
        Slice status = slice("NATS/1.0 408 Request Timeout" + counts(0, 0) + "\r\n\r\n");
        assertThat(inbox.takeStatus(slice("in"), status, leader.node(), true)).isEqualTo(Verdict.STALE);
    }

    private List<String> check(Leader next) {
        leader = next;
        List<String> shown = new ArrayList<>();
        for (PullAction action : inbox.resume(this)) {
            switch (action) {
                case PullAction.Status status ->
                    shown.add(status.block().strip().substring("NATS/1.0 ".length()));
                case PullAction.Resend resend -> {
                    resend.ticket().sent(next);
                    resent.add(resend.ticket());
                    String body = new String(resend.body(), US_ASCII).replace('"', '\'');
                    shown.add(resend.kind() == Resent.REPLACES ? "cancel " + body : body);
                }
            }
        }
        return shown;
    }

    @Test
    void theRestKeepsTheDeadlineAndTheOptions() throws Exception {
        pull(
                "{'batch':10,'max_bytes':5000,'expires':30000000000,'idle_heartbeat':15000000000,'group':'g','priority':2}");
        deliver(3);
        now += 10 * SECOND_NANOS;
        lose("n1");

        assertThat(resume(null)).isEmpty();
        assertThat(resume(SECOND))
                .containsExactly("{'expires':20000000000,'batch':7,'max_bytes':4700,'idle_heartbeat':10000000000,"
                        + "'group':'g','priority':2}");
        assertThat(inbox.waitsForLeader()).isFalse();
    }

    @Test
    void aRequestThatHasEndedIsNotResent() throws Exception {
        pull("2");
        deliver(2);
        pull("{'batch':9,'max_bytes':200}");
        deliver(2);
        pull("{'batch':5,'expires':1000000000}");
        status("408 Request Timeout" + counts(5, 0));
        pull("{'batch':5,'no_wait':true}");
        deliver(1);
        status("404 No Messages");
        lose("n1");

        assertThat(resume(SECOND)).isEmpty();
    }

    @Test
    void overlappingRequestsAreResentWithTheirTotalAndNoLargerThanTheyWere() throws Exception {
        pull("500");
        deliver(250);
        pull("250");
        deliver(20);
        pull("9999");
        status("409 Exceeded MaxRequestBatch of 500");
        lose("n1");

        assertThat(resume(SECOND)).containsExactly("230", "250");
    }

    @Test
    void theEndOfOneByteLimitedRequestLeavesTheNextOne() throws Exception {
        pull("{'batch':1000000,'max_bytes':1050}");
        deliver(6);
        pull("{'batch':1000000,'max_bytes':600}");
        deliver(7);
        status("409 Message Size Exceeds MaxBytes" + counts(999_990, 50));
        lose("n1");

        assertThat(resume(SECOND)).containsExactly("{'batch':999997,'max_bytes':300}");
    }

    @Test
    void aRequestThatItsQueueResendsIsNotAskedForTwice() throws Exception {
        pull("10");
        deliver(4);
        PullTicket unconfirmed = pull("4");
        unconfirmed.enteredQueue();
        lose("n1");
        unconfirmed.sent(SECOND);
        unconfirmed.leftQueue();
        leader = SECOND;
        deliver(4);
        pull("4");

        assertThat(resume(SECOND)).containsExactly("2", "4", "4");
    }

    @Test
    void aRequestThatTheLostLeaderConfirmsLateIsResent() throws Exception {
        PullTicket ticket = pull("5");
        ticket.enteredQueue();
        lose("n1");
        assertThat(resume(SECOND)).isEmpty();

        ticket.leftQueue();
        assertThat(resume(SECOND)).containsExactly("5");
    }

    @Test
    void laterNewsOfTheSameLossResendNothing() throws Exception {
        pull("5");
        lose("n1");
        assertThat(resume(SECOND)).containsExactly("5");

        assertThat(status("409 Leadership Change")).isEqualTo(Verdict.GIVEN_UP);
        lose("n1");
        assertThat(resume(SECOND)).isEmpty();

        deliver(1);
        lose("n2");
        assertThat(resume(new Leader("g", "n1", 3))).containsExactly("4");
    }

    @Test
    void whatALeaderDeliversBeforeItsAnswerToTheCancellationIsNotAskedForAgain() throws Exception {
        pull("5");
        lose("n1");
        pull("3");
        assertThat(check(FIRST)).containsExactly("cancel {'expires':-1}");

        deliver(2);
        pull("4");
        assertThat(check(FIRST)).isEmpty();
        answerCancellation();
        deliver(1);
        assertThat(check(FIRST)).containsExactly("3", "3");
    }

    @Test
    void aCancellationWithoutAnAnswerIsRepeatedAndNoAnswerReachesTheClient() throws Exception {
        pull("5");
        lose("n1");
        check(SECOND);
        now += 3 * SECOND_NANOS;

        assertThat(resume(SECOND)).containsExactly("5");
        answerCancellation();
        assertThat(check(SECOND)).isEmpty();
    }

    @Test
    void aLeaderWithoutRoomForTheCancellationHasCancelledToo() throws Exception {
        pull("5");
        lose("n1");
        check(FIRST);

        assertThat(status("409 Exceeded MaxWaiting")).isEqualTo(Verdict.STALE);
        assertThat(check(FIRST)).containsExactly("5");
    }

    @Test
    void aQueueDoesNotResendARequestThatAStatusHasEnded() throws Exception {
        PullTicket empty = pull("{'batch':5,'no_wait':true}");
        status("404 No Messages");
        PullTicket refused = pull("9999");
        status("409 Exceeded MaxRequestBatch of 500");

        assertThat(empty.unservedBody()).isNull();
        assertThat(refused.unservedBody()).isNull();
    }

    @Test
    void aQueueResendsOnlyWhatTheLostLeaderHasNotDelivered() throws Exception {
        PullTicket first = pull("5");
        PullTicket second = pull("3");
        deliver(2);
        assertThat(first.unservedBody()).asString(US_ASCII).isEqualTo("3");
        assertThat(second.unservedBody()).asString(US_ASCII).isEqualTo("3");

        deliver(4);
        assertThat(first.unservedBody()).isNull();
        lose("n1");
        assertThat(first.unservedBody()).isNull();
        assertThat(second.unservedBody()).asString(US_ASCII).isEqualTo("2");
    }

    @Test
    void aDeposedLeaderIsIgnoredUntilItKnowsOfThat() throws Exception {
        pull("5");
        frozen = true;
        lose("n1");
        resume(SECOND);

        assertThat(deliveredBy("n1")).isFalse();
        assertThat(status("408 Request Timeout" + counts(5, 0))).isEqualTo(Verdict.STALE);
        deliver(2);
        frozen = false;
        assertThat(deliveredBy("n1")).as("it leads again").isTrue();
        lose("n2");
        assertThat(resume(new Leader("g", "n3", 4))).containsExactly("2");
    }

    @Test
    void aLeaderThatHandedThePullOverIsHeardWhenItLeadsAgain() throws Exception {
        pull("5");
        leader = SECOND;
        frozen = true;
        lose("n2");
        resume(SECOND);

        assertThat(deliveredBy("n1")).isTrue();
    }

    @Test
    void aLoopThatHasMissedItsHeartbeatsGetsOnlyItsNewRequest() throws Exception {
        String body = "{'batch':10,'expires':120000000000,'idle_heartbeat':2000000000}";
        pull(body);
        lose("n1");
        leader = null;
        pull(body).unrouted();

        assertThat(resume(SECOND)).containsExactly("408 Request Timeout" + counts(10, 0));
    }

    @Test
    void noMessagesEndsTheRequestThatDoesNotWait() throws Exception {
        pull("{'batch':5,'no_wait':true}");
        pull("10");
        deliver(2);
        status("404 No Messages");
        lose("n1");

        assertThat(resume(SECOND)).containsExactly("10");
    }

    @Test
    void aTimeoutOnASharedReplySubjectEndsTheRequestThatExpiresFirst() throws Exception {
        pull(SUBJECT + "2", "{'batch':5,'expires':1000000000}");
        pull("10");
        status("408 Request Timeout" + counts(5, 0));
        lose("n1");

        assertThat(resume(SECOND)).containsExactly("10");
    }

    @Test
    void anOrderedConsumerThatStartsAgainLearnsWhatItStillCountsOn() throws Exception {
        pull("100");
        restarts.unsubscribed("in.1", inbox);
        restarts.subscribed("in.2");
        InboxPulls next = new InboxPulls(() -> now);

        assertThat(restarts.take("other.2", request("14"), next)).isNull();
        assertThat(restarts.take("in.2", request("14"), next).block()).contains(counts(86, 0));
        assertThat(restarts.take("in.3", request("14"), next)).isNull();
        assertThat(charged).hasValue(0);
    }

    @Test
    void fetchesOnInboxesOfTheirOwnLeaveNothingBehind() throws Exception {
        pull("100");
        restarts.unsubscribed("first.1", inbox);
        restarts.subscribed("second.1");
        restarts.subscribed("first.2");

        assertThat(charged).hasValue(0);
        assertThat(restarts.take("first.2", request("14"), inbox)).isNull();
    }

    @Test
    void aRepeatedRequestCountsWhatItsInboxHasReceivedSoFar() throws Exception {
        PullTicket ticket = pull("100");
        deliver(3);
        byte[] first = ticket.withReceived(new byte[0]);
        deliver(2);

        assertThat(ticket.withReceived(first)).asString(US_ASCII).isEqualTo("NATS/1.0\r\nPenstock-Received: 5\r\n\r\n");
    }

    @Test
    void onlyTheLastRefusedConsumerOfASubscriptionIsWatched() throws Exception {
        leader = null;
        for (int i = 0; i < 100; i++) {
            pull(SUBJECT + i, "4").unrouted();
        }

        assertThat(inbox.size()).isOne();
        assertThat(resume(SECOND)).containsExactly("408 Request Timeout" + counts(4, 0));
    }

    @Test
    void aRequestThatExpiresWithoutALeaderTimesOut() throws Exception {
        pull("{'batch':5,'expires':1000000000}");
        deliver(2);
        lose("n1");
        now += SECOND_NANOS;

        assertThat(resume(null)).containsExactly("408 Request Timeout" + counts(3, 0));
        assertThat(resume(SECOND)).isEmpty();
    }

    @Test
    void aRequestWithoutADeadlineWaitsTwoMinutesThroughFailedResends() throws Exception {
        pull("5");
        lose("n1");
        now += 119 * SECOND_NANOS;
        resume(SECOND);
        assertThat(resent.getLast().unrouted()).isFalse();
        assertThat(resume(null)).isEmpty();

        now += 2 * SECOND_NANOS;
        assertThat(resume(null)).containsExactly("408 Request Timeout" + counts(5, 0));
    }

    @Test
    void requestsThatFoundNoRespondersTimeOutTogetherWhenThereIsALeader() throws Exception {
        pull("10");
        deliver(10);
        leader = null;
        for (int i = 0; i < 3; i++) {
            assertThat(pull("4").unrouted()).isTrue();
            status("503");
        }

        assertThat(resume(null)).isEmpty();
        assertThat(resume(SECOND)).containsExactly("408 Request Timeout" + counts(10, 0));
    }

    @Test
    void requestsBeyondTheLimitAreForgotten() throws Exception {
        for (int i = 0; i < InboxPulls.MAX_REQUESTS; i++) {
            pull("1");
        }
        long full = inbox.memoryBytes();
        pull("1");
        assertThat(inbox.memoryBytes()).isEqualTo(full);

        lose("n1");
        assertThat(resume(SECOND)).hasSize(InboxPulls.MAX_REQUESTS);
    }

    @Test
    void theNodesOwnHeartbeatNamesTheLastDelivery() throws Exception {
        pull("{'batch':1,'expires':30000000000,'idle_heartbeat':15000000000}");

        assertThat(inbox.heartbeat("$JS.ACK.S.c.1.70.5.1234.0").block())
                .isEqualTo("NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: 5\r\nNats-Last-Stream: 70\r\n\r\n");
    }
}
