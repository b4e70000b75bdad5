package io.penstock.broker.ratelimit;

import static io.penstock.broker.ratelimit.PublishKind.ACK;
import static io.penstock.broker.ratelimit.PublishKind.API_CALL;
import static io.penstock.broker.ratelimit.PublishKind.MESSAGE;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.penstock.broker.ratelimit.RateLimit.Scope;
import io.penstock.claims.RateLimits;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AccountRateLimiterTest {
    private static final long SECOND = 1_000_000_000L;

    /** The clock overflows during the tests, as {@link System#nanoTime} may. */
    private static final long START = Math.subtractExact(Long.MAX_VALUE, SECOND / 2);

    private final AccountRateLimiter account = new AccountRateLimiter();

    private static RateLimits messages(long perSecond) {
        return new RateLimits(perSecond, -1, -1, -1);
    }

    private PublishLimiter connection(RateLimits ofAccount) {
        account.update(ofAccount, START);
        return account.open("user", RateLimits.NONE, START);
    }

    private static int passing(PublishLimiter limiter, PublishKind kind, long now) {
        int passed = 0;
        while (limiter.acquire(kind, 10, now) == 0) {
            passed++;
        }
        limiter.refund();
        return passed;
    }

    @Test
    void anUnlimitedConnectionHasNoLimiter() {
        assertThat(connection(RateLimits.NONE)).isNull();
    }

    @Test
    void theBurstIsOneSecondHoweverLongTheAccountWasQuiet() {
        PublishLimiter limiter = connection(messages(100));

        assertThat(passing(limiter, MESSAGE, START)).isEqualTo(100);
        assertThat(passing(limiter, MESSAGE, START + SECOND / 10)).isEqualTo(10);
        assertThat(passing(limiter, MESSAGE, START + 3600 * SECOND)).isEqualTo(100);
    }

    @Test
    void aMessageLargerThanTheBurstWaitsForItsBytes() {
        PublishLimiter limiter = connection(new RateLimits(100, 1000, -1, -1));

        assertThat(limiter.acquire(MESSAGE, 3000, START)).isEqualTo(2 * SECOND);
        assertThat(limiter.cause()).isEqualTo(new RateLimit(Scope.ACCOUNT, Rate.BYTES, 1000));
    }

    @ParameterizedTest
    @CsvSource({"10,1", "1000,7", "100000,3", "100000,500"})
    void floodingConnectionsShareTheRateEvenly(long rate, int connections) {
        record Turn(long at, int connection) {}
        PublishLimiter[] limiters = new PublishLimiter[connections];
        long[] sent = new long[connections];
        PriorityQueue<Turn> turns = new PriorityQueue<>(Comparator.comparingLong(Turn::at));
        for (int i = 0; i < connections; i++) {
            limiters[i] = connection(messages(rate));
            turns.add(new Turn(0, i));
        }
        long total = 0;
        for (Turn turn = turns.remove(); turn.at() <= 10 * SECOND; turn = turns.remove()) {
            long wait = 0;
            while (wait == 0) {
                total++;
                sent[turn.connection()] += turn.at() > 2 * SECOND ? 1 : 0;
                wait = limiters[turn.connection()].acquire(MESSAGE, 10, START + turn.at());
            }
            turns.add(new Turn(turn.at() + wait, turn.connection()));
        }

        assertThat(total).isBetween(11 * rate * 99 / 100, 11 * rate + connections);
        for (long count : sent) {
            assertThat(count).isGreaterThan(8 * rate / connections * 8 / 10);
        }
    }

    @Test
    void quietConnectionsReserveNothingAhead() {
        for (int i = 0; i < 10_000; i++) {
            assertThat(connection(messages(10_000)).acquire(MESSAGE, 10, START)).isZero();
        }
    }

    @Test
    void threadsLoseNoReservation() {
        TokenBucket bucket = new TokenBucket(new RateLimit(Scope.ACCOUNT, Rate.MESSAGES, 1000), START);

        IntStream.range(0, 100_999).parallel().forEach(i -> bucket.reserve(1, START));

        assertThat(bucket.reserve(1, START)).isEqualTo(100 * SECOND);
    }

    @Test
    void aUsersConnectionsShareItsRateAcrossReconnects() {
        PublishLimiter first = account.open("a", messages(10), START);
        assertThat(passing(first, MESSAGE, START)).isEqualTo(10);
        first.close();

        PublishLimiter second = account.open("a", messages(10), START);
        assertThat(passing(second, MESSAGE, START)).isZero();
        assertThat(second.cause()).isEqualTo(new RateLimit(Scope.USER, Rate.MESSAGES, 10));
        assertThat(passing(account.open("b", messages(10), START), MESSAGE, START))
                .isEqualTo(10);
    }

    @Test
    void theAccountsRateBindsAUserWithAHigherOne() {
        account.update(messages(5), START);

        assertThat(passing(account.open("a", messages(10), START), MESSAGE, START))
                .isEqualTo(5);
    }

    @Test
    void keepsABoundedNumberOfUsersWhoLeftInDebt() {
        UserBuckets users = new UserBuckets();
        Buckets connected = users.retain("stays", messages(1), START);
        for (int i = 0; i < 3 * UserBuckets.MAX_IDLE; i++) {
            users.retain("u" + i, messages(1), START).of(Rate.MESSAGES).reserve(1, START);
            users.release("u" + i, messages(1));
        }

        assertThat(users.size()).isEqualTo(UserBuckets.MAX_IDLE + 1);
        assertThat(users.find("stays", messages(1))).isSameAs(connected);
    }

    @Test
    void forgetsUsersWhoLeftOnceTheirBucketsAreFull() {
        UserBuckets users = new UserBuckets();
        Buckets connected = users.retain("stays", messages(1), START);
        for (int i = 0; i < 10_000; i++) {
            users.retain("u" + i, messages(1), START + i * SECOND)
                    .of(Rate.MESSAGES)
                    .reserve(1, START + i * SECOND);
            users.release("u" + i, messages(1));
        }

        assertThat(users.size()).isLessThanOrEqualTo(64);
        assertThat(users.retain("stays", messages(1), START)).isSameAs(connected);
    }

    @Test
    void acksHaveARateOfTheirOwnAndApiCallsCountAsMessagesToo() {
        PublishLimiter limiter = connection(new RateLimits(10, -1, 4, -1));

        assertThat(passing(limiter, API_CALL, START)).isEqualTo(4);
        assertThat(passing(limiter, MESSAGE, START)).isEqualTo(6);
        assertThat(passing(limiter, ACK, START)).isEqualTo(100);
    }

    @Test
    void onlyChangedLimitsReplaceTheBuckets() {
        PublishLimiter limiter = connection(messages(10));

        account.update(messages(10), START);
        assertThat(account.isCurrent(limiter, RateLimits.NONE)).isTrue();
        assertThat(account.isCurrent(limiter, messages(1))).isFalse();
        account.update(messages(20), START);
        assertThat(account.isCurrent(limiter, RateLimits.NONE)).isFalse();
        assertThat(account.isCurrent(null, RateLimits.NONE)).isFalse();
    }

    @Test
    void connectsAreDelayedForUpToASecondAndThenRefusedAtNoCost() {
        account.update(new RateLimits(-1, -1, -1, 1), START);
        RateLimit limit = new RateLimit(Scope.ACCOUNT, Rate.CONNECTS, 1);
        RateLimits ofUser = new RateLimits(-1, -1, -1, 2);

        assertThat(account.connect("a", ofUser, START)).isEqualTo(new ConnectDecision.Admitted());
        assertThat(account.connect("a", ofUser, START)).isEqualTo(new ConnectDecision.Delayed(limit, SECOND));
        for (int i = 0; i < 100; i++) {
            assertThat(account.connect("a", ofUser, START)).isEqualTo(new ConnectDecision.Refused(limit));
        }
        assertThat(account.refuseEarly("b", RateLimits.NONE, START)).isEqualTo(new ConnectDecision.Refused(limit));
        assertThat(account.refuseEarly("a", ofUser, START + SECOND)).isNull();
        assertThat(account.stats().refusedConnects()).isEqualTo(101);
        assertThat(account.connect("a", ofUser, START + 2 * SECOND)).isEqualTo(new ConnectDecision.Admitted());
    }

    @Test
    void aUserAboveItsConnectRateLeavesTheAccountsToOthers() {
        account.update(new RateLimits(-1, -1, -1, 3), START);
        for (int i = 0; i < 100; i++) {
            account.connect("a", new RateLimits(-1, -1, -1, 1), START);
        }

        assertThat(account.connect("b", RateLimits.NONE, START)).isEqualTo(new ConnectDecision.Admitted());
    }

    @Test
    void anAdvisoryIsDueEveryTenSecondsForEachRate() {
        assertThat(account.isAdvisoryDue(Rate.MESSAGES, START)).isTrue();
        assertThat(account.isAdvisoryDue(Rate.MESSAGES, START + 10 * SECOND - 1))
                .isFalse();
        assertThat(account.isAdvisoryDue(Rate.CONNECTS, START)).isTrue();
        assertThat(account.isAdvisoryDue(Rate.MESSAGES, START + 10 * SECOND)).isTrue();
    }

    @Test
    void allocatesNothingForAMessage() {
        PublishLimiter limiter = connection(new RateLimits(1000, 1000, 1000, -1));
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        limiter.acquire(API_CALL, 10, START);
        long before = threads.getCurrentThreadAllocatedBytes();
        for (int i = 0; i < 100_000; i++) {
            limiter.acquire(API_CALL, 10, START + i);
        }

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000);
    }

    @ParameterizedTest
    @CsvSource({
        "orders.new,0,MESSAGE",
        "$JS.,0,MESSAGE",
        "$JS.hub,0,MESSAGE",
        "$KV.b.key,0,MESSAGE",
        "$JS.API.INFO,0,API_CALL",
        "$JS.hub.API.STREAM.CREATE.S,90,API_CALL",
        "$JS.API.DIRECT.GET.S,0,MESSAGE",
        "$JS.API.CONSUMER.MSG.NEXT.S.C,60,ACK",
        "$JS.hub.API.CONSUMER.MSG.NEXT.S.C,60,ACK",
        "$JS.FC.S.C.x,0,ACK",
        "$JS.ACK.S.C.1.1.1.1.0,256,ACK",
        "$JS.ACK.S.C.1.1.1.1.0,257,MESSAGE"
    })
    void classifiesBySubjectAndSize(String subject, int size, PublishKind expected) {
        byte[] line = ("PUB " + subject).getBytes(StandardCharsets.US_ASCII);

        assertThat(PublishKind.of(line, 4, subject.length(), size)).isEqualTo(expected);
    }
}
