package io.penstock.broker.system;

import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.PresetMarks;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bound on one user's connections, in a cluster. Every login has a new key. */
@Tag("wire")
class UserConnectionsTest {
    private static final String REFUSED = "-ERR 'maximum user connections exceeded: its signing-key group allows 2'";

    @TempDir
    Path folder;

    private final TestingOperator operator = new TestingOperator();
    private final NKeyPair acme = pair(KeyType.ACCOUNT);
    private final NKeyPair other = pair(KeyType.ACCOUNT);
    private final NKeyPair group = pair(KeyType.ACCOUNT);
    private final List<TestingBroker> nodes = new ArrayList<>();
    private final List<TestingWire> wires = new ArrayList<>();
    private final ScheduledExecutorService pongs = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stop() throws IOException {
        pongs.shutdownNow();
        for (TestingWire wire : wires) {
            wire.close();
        }
        nodes.forEach(TestingBroker::close);
    }

    @Test
    void aUserAtItsBoundIsRefusedOnEveryNodeAndKeepsNobodyElseOut() throws Exception {
        operator.preload(acme, claims(acme, 2)).preload(other, claims(other, 2));
        TestingBroker one = node("n1");
        TestingWire first = live(admitted(one, acme, "alice", "alice"));
        TestingBroker two = node("n2", one);
        TestingWire second = live(admitted(two, acme, "alice", "alice"));
        awaitTotal(2);

        TestingWire onOne = connect(one, acme, "alice", "alice");
        TestingWire onTwo = connect(two, acme, "alice", "alice");
        admitted(one, acme, "bob", "bob");
        admitted(one, acme, "alice", "namesake");
        admitted(one, other, "alice", "alice");

        assertThat(onOne.next()).isEqualTo(REFUSED);
        assertThat(onTwo.next()).isEqualTo(REFUSED);
        pongs.close();
        first.flush();
        second.flush();

        two.close();
        nodes.remove(two);
        awaitTotal(3);
    }

    @Test
    void aDeadConnectionOnAnotherNodeGivesWayAndALiveOneStays() throws Exception {
        operator.preload(acme, claims(acme, 2));
        TestingBroker one = node("n1");
        TestingBroker two = node("n2", one);
        TestingWire tab = live(admitted(two, acme, "alice", "alice"));
        TestingWire dead = admitted(two, acme, "alice", "alice");
        awaitTotal(2);

        admitted(one, acme, "alice", "alice");

        assertThat(dead.next()).isEqualTo(REFUSED);
        pongs.close();
        tab.flush();
        awaitTotal(2);
    }

    @Test
    void aChangedBoundAppliesToOpenConnections() throws Exception {
        operator.preload(acme, claims(acme, -1));
        TestingBroker one = node("n1");
        TestingBroker two = node("n2", one);
        for (int i = 0; i < 3; i++) {
            admitted(one, acme, "alice", "alice");
            admitted(two, acme, "alice", "alice");
        }
        TestingWire bob = admitted(two, acme, "bob", "bob");
        TestingWire system = operator.dialSystem(one.port());
        wires.add(system);

        int step = 0;
        for (int most : List.of(4, 2)) {
            system.request("$SYS.REQ.CLAIMS.UPDATE", operator.sign(claims(acme, most), now() + ++step));
            awaitTotal(most + 1);
            await(
                    "the closes",
                    () -> account(one).connectionCount() + account(two).connectionCount() == most + 1);
        }
        bob.flush();

        system.request("$SYS.REQ.CLAIMS.UPDATE", operator.sign(claims(acme, -1), now() + ++step));
        awaitTotal(0);
        admitted(one, acme, "alice", "alice");
        assertThat(account(one).connectionCount()).isEqualTo(3);
    }

    @Test
    void aCountWhoseEndWasLostLocksNobodyOut() throws Exception {
        operator.preload(acme, claims(acme, 2));
        TestingBroker one = node("n1");
        node("n2", one);
        live(admitted(one, acme, "alice", "alice"));
        awaitTotal(1);
        String alice = account(one).userConnections().usersHere().getFirst();
        account(one).userConnections().setRemote("n2", alice, 1);

        admitted(one, acme, "alice", "alice");
    }

    private AccountClaims claims(NKeyPair account, int most) {
        Permissions rights = new Permissions(
                new Permissions.Rules(List.of(), most < 0 ? List.of() : List.of(PresetMarks.connections(most))),
                new Permissions.Rules(List.of("_INBOX_{{tag(id)}}.>"), List.of()),
                null);
        SigningKey.Scope scope = new SigningKey.Scope("users", UserLimits.UNLIMITED.withPermissions(rights), "");
        return AccountClaims.builder(account.publicKey(), "a")
                .signingKeys(List.of(new SigningKey(group.publicKey(), scope)))
                .build();
    }

    private TestingBroker node(String name, TestingBroker... others) throws Exception {
        ResolverConfig resolver = new ResolverConfig(
                ResolverConfig.Kind.FULL,
                folder.resolve(name),
                null,
                true,
                false,
                ResolverConfig.DEFAULT_INTERVAL,
                Duration.ZERO,
                0,
                ResolverConfig.DEFAULT_TIMEOUT);
        TestingBroker node = TestingBroker.node(operator.config(resolver), name, others);
        nodes.add(node);
        await(
                "a mesh",
                () -> Stream.concat(Stream.of(node), Stream.of(others))
                        .allMatch(one -> one.broker().cluster().nodes().size() == others.length));
        return node;
    }

    private TestingWire connect(TestingBroker node, NKeyPair account, String name, String id) throws Exception {
        NKeyPair key = pair(KeyType.USER);
        UserClaims user =
                UserClaims.of(key.publicKey(), name, account.publicKey(), UserLimits.SCOPED, List.of("id:" + id));
        TestingWire wire = dial(node.port(), encode(user, group), key);
        wires.add(wire);
        return wire;
    }

    private TestingWire admitted(TestingBroker node, NKeyPair account, String name, String id) throws Exception {
        TestingWire wire = connect(node, account, name, id);
        wire.flush();
        return wire;
    }

    /** A wire answers no PING by itself. */
    private TestingWire live(TestingWire wire) {
        var _ = pongs.scheduleWithFixedDelay(
                () -> {
                    try {
                        wire.send("PONG");
                    } catch (IOException _) {
                        // The test's next read shows that the wire is closed.
                    }
                },
                0,
                50,
                TimeUnit.MILLISECONDS);
        return wire;
    }

    private Account account(TestingBroker node) {
        return node.broker().accounts().find(acme.publicKey());
    }

    private void awaitTotal(int count) {
        await(
                count + " connections on every node's count",
                () -> nodes.stream()
                        .map(this::account)
                        .allMatch(account ->
                                account != null && account.userConnections().total() == count));
    }
}
