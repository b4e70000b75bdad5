package io.penstock.jetstream.failover.standby;

import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.failover.wire.CutAnswer;
import io.penstock.jetstream.failover.wire.CutPage;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.sourcing.Stall;
import io.penstock.jetstream.state.CutRecord;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.StreamWriter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.storage.StreamStore;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Fetches one cut: stages its messages in the standby and gathers its state. Pages travel while earlier ones are written. Owned by the loop. */
final class CutFetch {
    /** Several pages are asked for at once only while the account has this much memory left. */
    private static final long HEADROOM_BYTES = 32 << 20;

    private final StreamLeader stream;
    private final StreamMachine machine;
    private final Round round;
    private final PageSize size;
    private final CutAnswer.Offer offer;
    private final Consumer<byte[]> done;
    private final ArrayDeque<CutPage> unstaged = new ArrayDeque<>();

    private long last;
    private long staged;
    private long reserved;
    private int pages;
    private byte[] state;
    private int received;
    private boolean asking;
    private boolean writing;
    private long heardAt = Long.MIN_VALUE;

    /**
     * @param last the standby's last sequence
     * @param done gets the encoded state, once all messages are staged
     */
    CutFetch(StreamLeader stream, Round round, PageSize size, long last, CutAnswer.Offer offer, Consumer<byte[]> done) {
        this.stream = stream;
        this.machine = stream.machine();
        this.round = round;
        this.size = size;
        this.last = last;
        this.offer = offer;
        this.done = done;
    }

    void start() {
        long growth = Math.max(
                0, offer.stateBytes() - (machine.memoryBytes() - machine.store().memoryBytes()));
        ApiError refusal = growth > 0 ? stream.account().stateRefusal(machine, growth) : null;
        if (refusal == null) {
            charge(growth);
            round.atEnd(() -> {
                reserve(0);
                while (!unstaged.isEmpty()) {
                    var _ = nextUnstaged();
                }
            });
            advance();
        } else {
            round.end(new Stall(Stall.Reason.ACCOUNT_LIMIT, refusal));
        }
    }

    private void charge(long bytes) {
        stream.account().shared().memory().charge(bytes);
        round.atEnd(() -> stream.account().shared().memory().charge(-bytes));
    }

    private void advance() {
        if (!writing && !unstaged.isEmpty()) {
            stage(nextUnstaged());
        }
        if (state == null || received < state.length) {
            askIfRoom();
        } else if (!writing) {
            done.accept(state);
        }
    }

    private CutPage nextUnstaged() {
        CutPage page = unstaged.remove();
        stream.account().shared().memory().charge(-page.bytes());
        return page;
    }

    /** Charges pages before they arrive, so that the account's other standbys do not count on the same room. */
    private void reserve(long bytes) {
        stream.account().shared().memory().charge(bytes - reserved);
        reserved = bytes;
    }

    private void askIfRoom() {
        int wanted = size.pages() > 1 && stream.account().memoryRefusal(HEADROOM_BYTES) == null ? size.pages() : 1;
        if (!asking && unstaged.size() < wanted) {
            asking = true;
            reserve((wanted - 1L) * size.bytes());
            long askedAt = stream.group().loop().steady();
            LetterRequest request = FailoverRequests.page(stream.name(), offer.id(), pages, size.bytes(), wanted);
            round.call(round.origin(), request, size.timeoutNanos(), reply -> answered(reply, askedAt, 0));
        }
    }

    /** @param before the bytes of the earlier pages of the same request */
    private void answered(LetterReply reply, long askedAt, long before) {
        if (!reply.isOk()) {
            if (reply.status() == LetterReply.Status.UNANSWERED) {
                size.timedOut();
            }
            round.fail(reply);
            return;
        }
        CutPage page = CutPage.read(new ByteReader(reply.body()));
        if (page.number() != pages) {
            size.shrink();
            round.end(Round.stall(Stall.Reason.ORIGIN_UNREACHABLE, "a part of the copy was lost on its way"));
            return;
        }
        pages++;
        heardAt = stream.group().loop().steady();
        if (before == 0) {
            size.arrived(page.bytes(), heardAt - askedAt);
        }
        long total = before + page.bytes();
        asking = page.more();
        if (asking) {
            round.awaitReply(size.timeoutNanos(), next -> answered(next, askedAt, total));
        } else {
            reserve(0);
            size.answered(page, total, heardAt - askedAt);
        }
        if (page.count() > 0) {
            unstaged.add(page);
            stream.account().shared().memory().charge(page.bytes());
        }
        if (page.stateLength() > 0) {
            gather(page);
        }
        advance();
    }

    private void gather(CutPage page) {
        if (state == null) {
            state = new byte[page.stateLength()];
            charge(state.length);
            round.atEnd(() -> state = null);
        }
        System.arraycopy(page.state(), 0, state, received, page.state().length);
        received += page.state().length;
    }

    private void stage(CutPage page) {
        byte[] record = CutRecord.messages(stream.id(), last, page.messages());
        int cost = record.length + page.count() * StreamWriter.STORING_OVERHEAD;
        boolean free = replacesOthers();
        Waiter waiter = round.waiter(error -> {
            writing = false;
            if (error == null) {
                last = page.last();
                staged += page.count();
                round.advance();
                advance();
            } else {
                size.shrink();
                round.end(Stall.ofLimit(error));
            }
        });
        writing = true;
        if (free) {
            stream.writeBeyondStorageLimit(record, cost, waiter);
        } else {
            stream.write(record, cost, waiter);
        }
    }

    /**
     * Whether the standby already holds as much as it will after the cut. Further pages then pass the account's limit,
     * because only the whole cut frees the room that they need. Abandoned cuts cannot pile up beyond twice that size.
     */
    private boolean replacesOthers() {
        StandbyState standby = machine.features().standby();
        StreamStore store = machine.store();
        boolean countsMore = store.sizeOf(0, 0, 0) > offer.emptyBytes();
        long after = offer.bytes() + (countsMore ? store.state().messages() * StreamWriter.STORING_OVERHEAD : 0);
        if (store.bytes() < after || standby.keepsHistory(machine.config())) {
            return false;
        }
        long uncommitted =
                last > standby.cut().last() ? store.bytesBetween(standby.cut().last() + 1, last) : 0;
        return uncommitted <= 2 * Math.max(after, store.bytes() - uncommitted);
    }

    /** Whether a page may still reach the log, unknown to the origin's feed. It says so once. */
    boolean takeDoubt() {
        boolean doubt = writing;
        writing = false;
        return doubt;
    }

    long last() {
        return last;
    }

    long lag() {
        return offer.newMessages() - staged;
    }

    long heardAt() {
        return heardAt;
    }
}
