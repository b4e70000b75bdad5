package io.penstock.jetstream.account;

import static io.penstock.jetstream.Answers.error;
import static io.penstock.jetstream.TestingMembers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingServer;
import io.penstock.jetstream.TestingSimNode;
import io.penstock.jetstream.TestingSimNode.Inbox;
import io.penstock.jetstream.TestingSimNode.Message;
import io.penstock.jetstream.state.AuditEvent;
import io.penstock.jetstream.state.AuditEvent.Kind;
import io.penstock.storage.disk.TestingDisk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Audit events that one node alone has, on a disk that writes when the test says so. */
class AuditSpoolTest {
    private static final Path STORE = Path.of("/js");
    private static final Path FILE = STORE.resolve("audit-events");

    private final TestingDisk disk = new TestingDisk();
    private final Queue<Runnable> writes = new ArrayDeque<>();
    private final TestingSimNode node = new TestingSimNode();

    @BeforeEach
    void start() throws IOException {
        disk.createDirectories(STORE);
        disk.forceDirectory(STORE.getParent());
        node.limits = TestingSimNode.UNLIMITED.withPolicy(1, true);
        node.start();
        node.client.auditReader.confirms = false;
    }

    private void useDisk() {
        node.hosts.accounts().keepAuditEvents(new AuditFile(disk, STORE), writes::add);
    }

    private Inbox ask(String subject, String body) {
        Inbox inbox = node.inbox();
        node.send("$JS.API." + subject, inbox.subject, body);
        node.loop.runAll();
        return inbox;
    }

    private Inbox refuse() {
        return ask("STREAM.DELETE.absent", "");
    }

    private void write() {
        while (!writes.isEmpty()) {
            writes.remove().run();
        }
        node.loop.runAll();
    }

    private void confirmAll() {
        node.client.auditReader.confirms = true;
        node.loop.advance(2 * UnconfirmedEvents.FIRST_PAUSE_NANOS);
        node.client.auditReader.confirms = false;
    }

    /** What a node publishes that starts with this disk and nothing else. */
    private static List<Message> repeatedFrom(TestingDisk left) {
        TestingSimNode next = new TestingSimNode().start();
        next.hosts.accounts().keepAuditEvents(new AuditFile(left, STORE), Runnable::run);
        next.hosts.enable("A", next.client, TestingSimNode.UNLIMITED.withPolicy(1, true));
        next.loop.advance(5 * SECOND);
        return next.client.systemEvents;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            STREAM.DELETE.absent |              | 10059
            STREAM.CREATE.T      | {"name":"T"} | 0
            STREAM.PURGE.S       |              | 0
            STREAM.DELETE.S      |              | 0
            CONSUMER.DELETE.S.d  |              | 0
            """)
    void anAnswerWaitsUntilItsEventOutlastsAPowerLoss(String subject, String body, int code) {
        node.createStream("S", "");
        node.createConsumer("S", "d", "");
        node.client.systemEvents.clear();
        useDisk();

        Inbox inbox = ask(subject, body == null ? "" : body);
        assertThat(inbox.messages).isEmpty();
        assertThat(ask("INFO", "").messages).hasSize(1);
        write();

        assertThat(error(TestingSimNode.json(inbox.take()))).isEqualTo(code);
        assertThat(repeatedFrom(disk.forcedOnly())).hasSize(1).isEqualTo(node.client.systemEvents);
    }

    private void fillDisk() {
        disk.failWith((operation, _) -> {
            if (operation.equals("write")) {
                throw new IOException("No space left on device");
            }
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onAFullOrStalledDiskAnswersWaitInOrderUntilTheirEventsAreConfirmed(boolean full) {
        node.createStream("S", "");
        useDisk();
        fillDisk();
        Inbox first = ask("STREAM.DELETE.S", "");
        Message ofFirst = node.client.systemEvents.getLast();
        Inbox second = refuse();
        if (full) {
            write();
        }
        node.client.auditReader.store(node.client.systemEvents.getLast());
        node.loop.advance(SECOND);
        assertThat(first.messages).isEmpty();
        assertThat(second.messages).isEmpty();

        node.client.auditReader.store(ofFirst);
        node.loop.runAll();

        assertThat(error(TestingSimNode.json(first.take()))).isZero();
        assertThat(second.messages).hasSize(1);
    }

    @Test
    void aFullDiskDelaysNoAnswerWhileNobodyCouldConfirm() {
        node.client.auditReader.subscribed = false;
        useDisk();
        fillDisk();
        Inbox inbox = refuse();
        write();

        assertThat(inbox.messages).hasSize(1);
    }

    @Test
    void anEventThatIsNeitherSavedNorConfirmedDelaysItsAnswerBrieflyAndIsSavedWithTheNext() {
        useDisk();
        fillDisk();
        Inbox first = refuse();
        write();
        node.loop.advance(AuditOutbox.SAVE_NANOS - 1);
        assertThat(first.messages).isEmpty();
        node.loop.advance(1);
        assertThat(first.messages).hasSize(1);
        assertThat(disk.files()).isEmpty();

        disk.failWith((_, _) -> {});
        refuse();
        write();
        assertThat(repeatedFrom(disk.forcedOnly())).hasSize(2).isEqualTo(node.client.systemEvents);
    }

    @Test
    void theEventsOfOneWriteShareATimerUnlessThatLeavesOneNoTimeToBeConfirmed() {
        useDisk();
        Inbox first = refuse();
        int timers = node.loop.timers();
        for (int i = 0; i < 50; i++) {
            refuse().close();
        }
        assertThat(node.loop.timers()).isEqualTo(timers);

        node.loop.advance(AuditOutbox.BATCH_NANOS);
        Inbox late = refuse();
        node.loop.advance(AuditOutbox.SAVE_NANOS - 1);
        assertThat(first.messages).hasSize(1);
        assertThat(late.messages).isEmpty();
        node.loop.advance(1);
        assertThat(late.messages).hasSize(1);
    }

    @Test
    void aFloodOfRefusalsIsBoundedLeavesRoomForADeletionAndIsForgotten() {
        node.createStream("S", "");
        confirmAll();
        MemoryLedger.Share memory = node.hosts.accounts().get("A").memory();
        useDisk();
        for (int i = 0; i < AuditOutbox.MAX_EVENTS_OF_A_KIND; i++) {
            refuse().close();
        }
        assertThat(writes).hasSize(1);
        write();
        long held = memory.bytes();

        assertThat(refuse().messages).hasSize(1);
        assertThat(writes).isEmpty();
        assertThat(memory.bytes()).isEqualTo(held);
        ask("STREAM.DELETE.S", "");
        write();
        assertThat(repeatedFrom(disk.forcedOnly()))
                .hasSize(AuditOutbox.MAX_EVENTS_OF_A_KIND + 1)
                .endsWith(node.client.systemEvents.getLast());

        confirmAll();
        write();
        assertThat(disk.files()).isEmpty();
        assertThat(memory.bytes()).isZero();
    }

    @Test
    void anAccountAtItsMemoryBoundKeepsItsRefusal() {
        useDisk();
        node.hosts.accounts().get("A").memory().charge(node.options.memoryBudget());
        Inbox inbox = refuse();
        assertThat(inbox.messages).isEmpty();
        write();

        assertThat(repeatedFrom(disk.forcedOnly())).hasSize(1);
    }

    @Test
    void aTornEndCostsOnlyItsEvent() {
        useDisk();
        refuse();
        write();
        int whole = disk.bytes(FILE).length;
        refuse();
        write();
        byte[] both = disk.bytes(FILE);
        for (int kept : new int[] {whole + 2, whole + 40, both.length - 1}) {
            for (int length : new int[] {kept, both.length + 8}) {
                TestingDisk left = disk.powerLoss(new Random(1));
                byte[] torn = Arrays.copyOf(Arrays.copyOf(both, kept), length);
                if (length > kept) {
                    torn[kept] = (byte) ~both[kept];
                }
                left.overwrite(FILE, torn);
                assertThat(repeatedFrom(left)).containsExactly(node.client.systemEvents.getFirst());
            }
        }
    }

    @Test
    void aDamagedByteCostsOnlyItsEvent() {
        useDisk();
        refuse();
        write();
        int first = disk.bytes(FILE).length;
        refuse();
        refuse();
        write();
        for (int damaged : new int[] {0, 1, 3, 4, first / 2, first - 1}) {
            TestingDisk left = disk.forcedOnly();
            byte[] bytes = disk.bytes(FILE).clone();
            bytes[damaged] ^= 1;
            left.overwrite(FILE, bytes);
            assertThat(repeatedFrom(left)).isEqualTo(node.client.systemEvents.subList(1, 3));
        }
    }

    @Test
    void anEventIsKeptAndRepeatedEverMoreRarelyUntilItIsConfirmed() {
        useDisk();
        refuse();
        node.loop.advance(3_600 * SECOND);
        write();
        Message event = node.client.systemEvents.getFirst();
        assertThat(node.client.systemEvents).hasSize(7).containsOnly(event);
        assertThat(repeatedFrom(disk.forcedOnly())).containsExactly(event);

        node.client.auditReader.confirms = true;
        node.loop.advance(3 * 3_600 * SECOND);
        write();
        assertThat(node.client.systemEvents).hasSize(8);
        assertThat(disk.files()).isEmpty();
        assertThat(node.client.auditReader.isAwaited()).isFalse();
    }

    @Test
    void aSubscriberThatNeverConfirmsStillGetsEveryEvent() {
        for (int i = 0; i < AuditOutbox.MAX_EVENTS_OF_A_KIND + 5; i++) {
            refuse().close();
        }
        node.loop.advance(100 * SECOND);
        refuse();

        assertThat(node.client.systemEvents.stream().distinct().map(TestingSimNode::json))
                .hasSize(AuditOutbox.MAX_EVENTS_OF_A_KIND + 6)
                .allMatch(event -> event.path("action").asText().equals("stream.delete"));
    }

    @Test
    void theEventsOfAnAccountWaitHoweverLateItIsEnabled() {
        useDisk();
        refuse();
        write();
        TestingSimNode next = new TestingSimNode().start();
        next.hosts.disable("A");
        next.loop.runAll();
        next.hosts.accounts().keepAuditEvents(new AuditFile(disk.forcedOnly(), STORE), Runnable::run);
        next.loop.advance(25 * 3_600 * SECOND);

        next.hosts.enable("A", next.client, TestingSimNode.UNLIMITED.withPolicy(1, true));
        next.loop.advance(5 * SECOND);

        assertThat(next.client.systemEvents).hasSize(1).isEqualTo(node.client.systemEvents);
    }

    @Test
    void theWaitingEventsOfAnAccountGoWhenTheOperatorDeletesIt() throws Exception {
        byte[] json = "{\"id\":\"1\"}".getBytes(StandardCharsets.UTF_8);
        AuditFile file = new AuditFile(disk, STORE);
        file.replace(List.of(new AuditEvent("B", Kind.OTHER, json), new AuditEvent("C", Kind.OTHER, json)));
        try (TestingServer server = new TestingServer(disk, 1)) {
            assertThat(server.jetStream.storedAccounts()).containsExactly("B", "C");

            server.accounts.accountDeleted("B");
            TestingServer.await(() -> server.jetStream.storedAccounts().equals(List.of("C")));
            server.accounts.accountDeleted("C");
            TestingServer.await(() -> !disk.files().contains(FILE));
        }
    }
}
