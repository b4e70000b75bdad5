package io.penstock.broker.auth.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.testing.TestingOperator;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LoginQueueTest {
    private final List<Runnable> tasks = new ArrayList<>();
    private final LoginQueue queue = new LoginQueue(tasks::add);
    private final List<String> checked = new ArrayList<>();
    private final List<String> refused = new ArrayList<>();

    private void add(String account, int logins) {
        IntStream.range(0, logins)
                .forEach(i -> queue.add(account, 1, () -> checked.add(account + i), () -> refused.add(account + i)));
    }

    @Test
    void aLoginWaitsOneTurnForAnotherAccountsStormWhoseNewestGoFirst() {
        add("storm", LoginQueue.MAX_WAITING_PER_ACCOUNT);
        add("quiet", 2);
        tasks.forEach(Runnable::run);

        assertThat(checked)
                .startsWith("storm9999", "quiet0", "storm9998", "quiet1")
                .hasSize(10_002)
                .doesNotHaveDuplicates();
        assertThat(refused).isEmpty();
    }

    @Test
    void oneLoginTooManyPushesOutTheOldestOfItsOwnAccount() {
        add("quiet", 1);
        add("storm", LoginQueue.MAX_WAITING_PER_ACCOUNT + 1);
        tasks.forEach(Runnable::run);

        assertThat(refused).containsExactly("storm0");
        assertThat(checked).hasSize(10_001).doesNotContain("storm0");
    }

    @Test
    void allSigningKeysOfAnAccountShareItsTurn() {
        NKeyPair account = TestingOperator.pair(KeyType.ACCOUNT);
        NKeyPair user = TestingOperator.pair(KeyType.USER);
        String bySigningKey =
                TestingOperator.user(user, account, TestingOperator.pair(KeyType.ACCOUNT), UserLimits.UNLIMITED);
        String byAccount = TestingOperator.encode(
                UserClaims.of(user.publicKey(), "u", "", UserLimits.UNLIMITED, List.of()), account);

        assertThat(Stream.of(bySigningKey, byAccount).map(ClaimedAccount::of)).containsOnly(account.publicKey());
        assertThat(Stream.of(null, "", "a.b", "a.!.c", "a.e30.c").map(ClaimedAccount::of))
                .containsOnly("");
    }

    @Test
    void severalStormsStayWithinTheNodesBoundAndLeaveRoom() {
        IntStream.range(0, 8).forEach(i -> add(i + "storm", LoginQueue.MAX_WAITING_PER_ACCOUNT));
        add("quiet", 1);
        tasks.forEach(Runnable::run);

        assertThat(checked).hasSizeLessThan(LoginQueue.MAX_WAITING).contains("quiet0");
    }

    @Test
    void anAccountGetsHalfOfTheBytesUntilItsLoginsHaveRun() {
        queue.add("large", LoginQueue.MAX_WAITING_BYTES / 2, () -> {}, () -> refused.add("half"));
        add("large", 1);
        add("quiet", 1);
        tasks.forEach(Runnable::run);
        add("large", 2);

        assertThat(refused).containsExactly("large0");
    }

    @Test
    void aQuietAccountGetsAPlaceWhenInventedNamesFillTheQueue() {
        for (int i = 0; i < LoginQueue.MAX_WAITING; i++) {
            queue.add("invented" + i, 4096, () -> {}, () -> {});
        }
        queue.add("quiet", 4096, () -> checked.add("quiet"), () -> refused.add("quiet"));
        tasks.forEach(Runnable::run);

        assertThat(checked).containsExactly("quiet");
    }
}
