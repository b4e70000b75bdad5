package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.group.Waiter;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.stream.PurgeRecord;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;

/**
 * One purge request. A small purge is one record. A large one is a record for each slice of the stream, in rising order,
 * and each is proposed after the one before is applied. If the leader changes in between, the purge stays partial and
 * fails.
 */
final class Purge implements SlicedRequest.Work {

    private static final String TYPE = "stream_purge_response";

    private final ApiCall call;
    private final StreamLeader stream;
    private final PurgeRecord whole;
    private final SubjectFilter filter;

    /** Whether one record is short enough for all of it. */
    private final boolean small;

    /** All matches below this sequence are purged. */
    private long from;

    /** The last sequence to purge. It falls while the messages to keep are counted from the end. */
    private long to;

    private long leftToKeep;
    private long purged;
    private boolean yielded;

    /** Whether a record has the request's audit event. The first one does, so that a partial purge has it too. */
    private boolean audited;

    /** The answer in place of success, or null. */
    private ApiError error;

    Purge(ApiCall call, StreamLeader stream, SubjectFilter filter, long below, long keep) {
        this.call = call;
        this.stream = stream;
        this.filter = filter;
        this.whole = new PurgeRecord(filter, below, keep, 0);
        StreamState state = stream.machine().store().state();
        this.small = isSmall(stream.machine().store(), state);
        this.from = Math.max(1, state.firstSequence());
        this.to = below == 0 ? state.lastSequence() : Math.min(state.lastSequence(), below - 1);
        this.leftToKeep = keep;
        stream.countPurge(1);
    }

    /** Makes the request end with this error once the purge is done. */
    Purge answering(ApiError instead) {
        error = instead;
        return this;
    }

    @Override
    public void close() {
        stream.countPurge(-1);
    }

    private boolean isSmall(StreamStore store, StreamState state) {
        int slice = PurgeRecord.slice(store);
        if (state.messages() <= slice || whole.below() < 0 || whole.keep() < 0) {
            return true;
        }
        if (filter.isAll()) {
            // The store drops whole segments when nothing stays.
            boolean beyondAll = whole.below() > state.lastSequence() && stream.waiting() == 0;
            return whole.keep() == 0 && (whole.below() == 0 || beyondAll);
        }
        if (!filter.isLiteral()) {
            return false;
        }
        SubjectState held = store.subject(filter.patterns().getFirst());
        return held == null || held.messages() <= slice;
    }

    @Override
    public Next step(StreamStore store, SlicedRequest request) {
        if (!small && leftToKeep > 0 && from <= to) {
            countKept(store);
            return Next.STEP;
        }
        if (!yielded && !filter.isLiteral() && stream.machine().hasWork()) {
            // A consumer's search would have to end within the purge. It is ahead in the account's queue.
            yielded = true;
            request.resume();
            return Next.WAIT;
        }
        if (small) {
            return propose(whole, true, request);
        }
        if (from <= to) {
            return nextSlice(store, request);
        }
        if (filter.isAll() && whole.below() > to + 1) {
            // The next message is to get the requested sequence.
            return propose(whole, true, request);
        }
        answer();
        return Next.DONE;
    }

    /** Lowers {@link #to} past one slice of the newest matches. */
    private void countKept(StreamStore store) {
        to = store.lastSequence(SubjectFilter.ALL, from, to);
        for (long span = Slices.messages(filter) / 2; span > 0 && leftToKeep > 0 && from <= to; span /= 2) {
            long start = Math.max(from, to - span + 1);
            long matches = store.pending(filter, start, to, false);
            if (matches <= leftToKeep) {
                leftToKeep -= matches;
                to = start - 1;
            }
        }
    }

    private Next nextSlice(StreamStore store, SlicedRequest request) {
        int most = PurgeRecord.slice(store);
        // Each message is read twice, to count and to purge.
        int messages = filter.isAll() ? most : Slices.messages(filter) / 2;
        long end = Math.min(to, store.sliceEnd(from, messages));
        long matches = store.pending(filter, from, end, false);
        while (matches > most && messages > most) {
            messages /= 2;
            end = Math.min(to, store.sliceEnd(from, messages));
            matches = store.pending(filter, from, end, false);
        }
        if (matches == 0) {
            from = end + 1;
            return Next.STEP;
        }
        PurgeRecord slice = new PurgeRecord(filter, end + 1, 0, from);
        from = end + 1;
        return propose(slice, false, request);
    }

    private Next propose(PurgeRecord record, boolean last, SlicedRequest request) {
        if (stream.machine().config().sealed()) {
            throw JsError.STREAM_SEALED.raise();
        }
        if (!stream.group().leading()) {
            interrupted();
            return Next.DONE;
        }
        yielded = false;
        Waiter waiter = new Waiter() {
            @Override
            public void applied(ApplyResult result) {
                if (result instanceof ApplyResult.Refused refused) {
                    request.end();
                    Responder.refused(call, TYPE, refused);
                    return;
                }
                purged += ((ApplyResult.Count) result).value();
                if (last) {
                    request.end();
                    answer();
                } else {
                    request.resume();
                }
            }

            @Override
            public void unknown(Throwable cause) {
                request.end();
            }

            @Override
            public void notProposed(Throwable cause) {
                moving();
            }

            @Override
            public void moving() {
                request.end();
                interrupted();
            }
        };
        boolean first = !audited && error == null;
        audited |= first;
        record.propose(stream.group(), stream.machine(), first ? AuditEvents.withStreamEvent(call, waiter) : waiter);
        return Next.WAIT;
    }

    private void interrupted() {
        if (purged == 0) {
            call.skip();
        } else if (stream.group().clustered()) {
            Responder.error(call, TYPE, JsError.CLUSTER_NOT_AVAIL.of());
        }
    }

    private void answer() {
        ObjectNode fields = JetStreamJson.object().put("success", true).put("purged", purged);
        if (audited) {
            Responder.okWithoutEvent(call, TYPE, fields);
        } else if (error == null) {
            Responder.ok(call, TYPE, fields);
        } else {
            Responder.error(call, TYPE, error);
        }
    }
}
