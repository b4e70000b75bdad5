package io.penstock.broker.callout;

import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.ConnectRequest;
import io.penstock.broker.ConnectionInfo;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.ConnectionType;
import io.penstock.broker.Identity;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingSide;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeySigner;
import io.penstock.claims.NKeys;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CalloutsTest {
    private static final Login LOGIN = new Login(
            ConnectRequest.IMPLICIT,
            new ConnectionInfo(
                    1,
                    ConnectionKind.CLIENT,
                    ConnectionType.STANDARD,
                    "127.0.0.1",
                    1,
                    null,
                    false,
                    null,
                    null,
                    List.of(),
                    null),
            Identity.ANONYMOUS);

    /** Signs with zeros: thousands of real signatures would take seconds. */
    private record TestingSigner(String publicKey) implements NKeySigner {
        @Override
        public byte[] sign(byte[] data) {
            return new byte[64];
        }
    }

    private static CompletableFuture<AuthResult> ask(Callouts callouts, Account account) {
        CompletableFuture<AuthResult> result = new CompletableFuture<>();
        CalloutService service = new CalloutService(account, "issuer", _ -> false, "");
        callouts.ask(service, LOGIN, _ -> new CompletableFuture<>(), result::complete);
        return result;
    }

    private static String detail(CompletableFuture<AuthResult> result) throws Exception {
        return ((AuthResult.Rejected) result.get(1, TimeUnit.MINUTES)).detail();
    }

    @Test
    void aSilentServiceFillsOnlyItsOwnAccountsBoundAndAnswersReleaseEverything() throws Exception {
        NKeySigner signer = new TestingSigner(pair(KeyType.SERVER).publicKey());
        try (TestingBroker node = TestingBroker.start(AuthConfig.OPEN);
                Callouts callouts = new Callouts(node.broker(), signer, InstantSource.system())) {
            Account silent = node.broker().accounts().getOrCreate("silent");
            Account neighbour = node.broker().accounts().getOrCreate("neighbour");
            neighbour.subscribe(Callouts.SUBJECT, null, request -> {
                byte[] tooLarge = new byte[Callouts.MAX_ANSWER_BYTES + 1];
                neighbour.internalClient(ConnectionKind.ACCOUNT).publish(request.reply(), null, new byte[0], tooLarge);
                return 1;
            });
            long idle = neighbour.memory().subscriptions().charged();
            for (int i = 0; i < Callouts.MAX_PENDING; i++) {
                assertThat(ask(callouts, silent)).isNotDone();
            }

            assertThat(detail(ask(callouts, silent))).isEqualTo("Too many auth callouts are pending");
            assertThat(silent.memory().subscriptions().charged()).isGreaterThan(Callouts.MAX_PENDING);
            assertThat(detail(ask(callouts, neighbour))).endsWith("is too large");
            TestingSide.await(() -> neighbour.subscriptions().size() == 1
                    && neighbour.memory().subscriptions().charged() == idle);
        }
    }

    @Test
    void largeCredentialsFillTheBytesOfTheirAccountBeforeItsCount() throws Exception {
        ConnectRequest request = ConnectRequest.IMPLICIT.withDefaults(null, null, null, "x".repeat(1024 * 1024));
        Login large = new Login(request, LOGIN.connection(), Identity.ANONYMOUS);
        NKeySigner signer = new TestingSigner(pair(KeyType.SERVER).publicKey());
        try (TestingBroker node = TestingBroker.start(AuthConfig.OPEN);
                Callouts callouts = new Callouts(node.broker(), signer, InstantSource.system())) {
            CalloutService service =
                    new CalloutService(node.broker().accounts().getOrCreate("silent"), "issuer", _ -> false, "");
            List<AuthResult> refused = new CopyOnWriteArrayList<>();
            for (int i = 0; i < 32; i++) {
                callouts.ask(service, large, _ -> new CompletableFuture<>(), refused::add);
            }

            assertThat(refused).hasSize(1);
            assertThat(ask(callouts, node.broker().accounts().getOrCreate("neighbour")))
                    .isNotDone();
        }
    }

    @Test
    void aShortPasswordIsHiddenOnlyAsAWord() {
        Login login = new Login(
                ConnectRequest.IMPLICIT.withDefaults(null, "bob", "pass", null),
                LOGIN.connection(),
                Identity.ANONYMOUS);

        assertThat(login.redact("wrong password 'pass' for bob")).isEqualTo("wrong password '[REDACTED]' for bob");
    }

    @Test
    void accountsTakeTurns() {
        List<Runnable> threads = new ArrayList<>();
        List<String> order = new ArrayList<>();
        AccountQueues queues = new AccountQueues(threads::add);
        for (String task : List.of("a1", "a2", "a3", "b1", "c1", "b2")) {
            queues.execute(task.substring(0, 1), () -> order.add(task));
        }

        threads.forEach(Runnable::run);

        assertThat(order).containsExactly("a1", "b1", "c1", "a2", "b2", "a3");
    }

    @Test
    void aBoxOpensOnlyWhatWasSealedForItUnchanged() throws Exception {
        CurveKey peer = new CurveKey(new byte[32]);
        byte[] sealed = peer.boxWith(TestingService.XKEY.publicKey()).seal(new byte[] {1, 2, 3}, new SecureRandom());
        Box box = TestingService.XKEY.boxWith(peer.publicKey());

        assertThat(box.open(sealed)).containsExactly(1, 2, 3);
        assertThat(peer.boxWith(peer.publicKey()).open(sealed)).isNull();
        assertThat(box.open(new byte[3])).isNull();
        for (int i = 0; i < sealed.length; i++) {
            byte[] changed = sealed.clone();
            changed[i] ^= 1;
            assertThat(box.open(changed)).as("byte %d", i).isNull();
        }
        assertThatThrownBy(() -> peer.boxWith(NKeys.encodePublicKey(KeyType.CURVE, new byte[32])))
                .isInstanceOf(CalloutException.class);
    }
}
