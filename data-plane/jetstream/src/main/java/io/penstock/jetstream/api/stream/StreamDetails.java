package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.source.SkippedSequences;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.util.List;
import java.util.Map;

/**
 * STREAM.INFO with the stream's subjects or deleted sequences. Both lists are written as JSON text slice by slice and
 * are charged to the account. The stream may change between slices; the rest of the state is that after the last one.
 */
final class StreamDetails implements SlicedRequest.Work {

    private static final String TYPE = "stream_info_response";
    private static final int SUBJECTS_PAGE = 100_000;
    private static final int DELETED_PER_STEP = 20_000;

    /** A longer reply is serialised off the loop. */
    private static final int SHORT_CHARS = 64 << 10;

    /** An account at its memory bound still gets a reply of this size, so that it can find what to delete. */
    private static final int ALWAYS_CHARS = 256 << 10;

    /** The builder with its spare room, the string and the encoded reply exist together for a moment. */
    private static final int BYTES_PER_CHAR = 4;

    private final ApiCall call;
    private final GroupContext group;
    private final StreamMachine stream;
    private final int offset;
    private final StringBuilder subjects = new StringBuilder();
    private final StringBuilder deleted = new StringBuilder();

    /** Null when the subjects are listed or not wanted. */
    private SubjectFilter filter;

    private String after;
    private long total;
    private long deletedFrom;
    private final long deletedTo;
    private int deletedInStep;
    private long charged;

    /** Set off the loop, and read in the step after that. */
    private byte[] reply;

    StreamDetails(ApiCall call, Requests.StreamInfoRequest request, GroupContext group, StreamMachine stream) {
        this.call = call;
        this.group = group;
        this.stream = stream;
        this.offset = Math.max(0, request.offset());
        this.filter = request.wantsSubjects() ? SubjectFilter.of(Subjects.fromUtf8(request.subjectsFilter())) : null;
        this.deletedTo = request.deletedDetails() ? stream.store().state().lastSequence() : -1;
    }

    @Override
    public Next step(StreamStore store, SlicedRequest request) {
        if (reply == null) {
            if (filter != null) {
                listSubjects(store);
            }
            if (filter == null && deletedFrom <= deletedTo) {
                listDeleted(store);
            }
            charge();
            if (filter != null || deletedFrom <= deletedTo) {
                return Next.STEP;
            }
            ObjectNode fields = fields();
            if (chars() > SHORT_CHARS) {
                return request.after(() -> reply = encode(fields));
            }
            reply = encode(fields);
        }
        Responder.encoded(call, reply);
        return Next.DONE;
    }

    private void listSubjects(StreamStore store) {
        after = store.subjects(filter, "", after, Slices.SUBJECTS, this::addSubject);
        if (after != null && filter.isAll() && total - offset >= SUBJECTS_PAGE) {
            total = Math.max(total, store.state().subjects());
            after = null;
        }
        if (after == null) {
            filter = null;
        }
    }

    private boolean addSubject(String subject, SubjectState state) {
        long index = total++ - offset;
        if (index >= 0 && index < SUBJECTS_PAGE) {
            subjects.append(index == 0 ? "{\"" : ",\"");
            JsonStringEncoder.getInstance().quoteAsString(Subjects.toUtf8(subject), subjects);
            subjects.append("\":").append(state.messages());
        }
        return true;
    }

    private void listDeleted(StreamStore store) {
        long from = deletedFrom;
        deletedFrom = deletedTo + 1;
        deletedInStep = 0;
        List<SkippedSequences> skipped = SkippedSequences.all(stream.config());
        store.deleted(from, deletedTo, sequence -> {
            for (SkippedSequences range : skipped) {
                if (range.countBetween(sequence, sequence) > 0) {
                    deletedFrom = range.last() + 1;
                    return false;
                }
            }
            deleted.append(deleted.isEmpty() ? '[' : ',').append(sequence);
            if (++deletedInStep < DELETED_PER_STEP) {
                return true;
            }
            deletedFrom = sequence + 1;
            return false;
        });
    }

    private long chars() {
        return (long) subjects.length() + deleted.length();
    }

    private void charge() {
        if (chars() > group.options().maxPending()) {
            throw JsError.STREAM_INFO_MAX_SUBJECTS.raise();
        }
        AccountContext account = call.account().context();
        long more = BYTES_PER_CHAR * chars() - charged;
        ApiError refusal = chars() > ALWAYS_CHARS ? account.memoryRefusal(more) : null;
        if (refusal != null) {
            throw new JsException(refusal);
        }
        account.shared().memory().charge(more);
        charged += more;
    }

    /** The reply, with placeholders where the lists belong. */
    private ObjectNode fields() {
        ObjectNode fields = total == 0
                ? Pages.page(0, 0, 0)
                : Pages.page((int) Math.min(total, Integer.MAX_VALUE), offset, SUBJECTS_PAGE);
        Map<String, Long> someSubjects = subjects.isEmpty() ? null : Map.of();
        List<Long> someDeleted = deleted.isEmpty() ? null : List.of(0L);
        fields.setAll(JetStreamJson.tree(Views.info(group, stream, someSubjects, someDeleted)));
        return Responder.asAsked(call, Views.addRegions(call.account().context(), stream, fields));
    }

    private byte[] encode(ObjectNode fields) {
        ObjectNode state = fields.withObjectProperty("state");
        if (!subjects.isEmpty()) {
            state.putRawValue("subjects", new RawValue(subjects.append('}').toString()));
        }
        if (!deleted.isEmpty()) {
            state.putRawValue("deleted", new RawValue(deleted.append(']').toString()));
        }
        return Responder.encode(TYPE, fields);
    }

    @Override
    public void close() {
        call.account().context().shared().memory().charge(-charged);
    }
}
