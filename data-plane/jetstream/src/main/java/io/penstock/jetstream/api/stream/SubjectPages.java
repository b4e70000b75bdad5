package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;

/** Answers {@code STREAM.SUBJECTS}: one page of a stream's subjects in byte order, at the cost of the page. */
public final class SubjectPages {

    private static final int DEFAULT_LIMIT = 1_000;
    private static final int MAX_LIMIT = 10_000;

    /** A page ends after this many bytes of subjects, whatever its limit. */
    private static final int MAX_PAGE_BYTES = 512 << 10;

    /** Index entries that one request reads at most, matching or not. */
    private static final int MAX_SCANNED = 20_000;

    /** The same for a request with {@code contains}, whose pages are mostly empty. */
    private static final int MAX_SEARCHED = 100_000;

    /** Begins a cursor that is not UTF-8 and is therefore written in hex. No subject contains a space. */
    private static final String HEX_CURSOR = "hex ";

    record Request(
            @JsonProperty("prefix") String prefix,
            @JsonProperty("filter") String filter,
            @JsonProperty("contains") String contains,
            @JsonProperty("after") String after,
            @JsonProperty("limit") Integer limit) {

        Request {
            prefix = prefix == null ? "" : prefix;
            filter = filter == null ? "" : filter;
            contains = contains == null ? "" : contains;
            after = after == null ? "" : after;
            limit = limit == null ? DEFAULT_LIMIT : limit;
        }
    }

    private final JetStreamOptions options;

    public SubjectPages(JetStreamOptions options) {
        this.options = options;
    }

    public void list(ApiCall call, String name) throws InvalidJsonException {
        byte[] body = Calls.isBlank(call.body()) ? new byte[] {'{', '}'} : call.body();
        Request request = JetStreamJson.read(body, Request.class, options.strict());
        if (request.limit() < 1 || request.limit() > MAX_LIMIT) {
            throw badRequest("limit must be from 1 to " + MAX_LIMIT + ", not " + request.limit());
        }
        if (!request.filter().isEmpty() && !Subjects.isValidPattern(Subjects.fromUtf8(request.filter()))) {
            throw badRequest("filter is not a valid subject pattern");
        }
        if (request.contains().getBytes(StandardCharsets.UTF_8).length > TextSearch.MAX_BYTES) {
            throw badRequest("contains has at most " + TextSearch.MAX_BYTES + " bytes");
        }
        SlicedRequest.start(call, Calls.stream(call, name), new Page(call, request));
    }

    private static JsException badRequest(String reason) {
        ApiError plain = JsError.BAD_REQUEST.of();
        return new JsException(new ApiError(plain.code(), plain.errCode(), plain.description() + ": " + reason));
    }

    private static String cursorOf(String subject) {
        String text = Subjects.toUtf8(subject);
        return Subjects.fromUtf8(text).equals(subject)
                ? text
                : HEX_CURSOR + HexFormat.of().formatHex(subject.getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String subjectOf(String cursor) {
        if (!cursor.startsWith(HEX_CURSOR)) {
            return cursor.isEmpty() ? null : Subjects.fromUtf8(cursor);
        }
        try {
            byte[] bytes = HexFormat.of().parseHex(cursor, HEX_CURSOR.length(), cursor.length());
            return new String(bytes, StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException e) {
            throw badRequest("after is neither a subject nor the next of a page");
        }
    }

    private static final class Page implements SlicedRequest.Work {
        private final ApiCall call;
        private final SubjectFilter filter;
        private final String prefix;
        private final int limit;

        /** Looks behind the prefix; null for every subject. */
        private final TextSearch search;

        private final ObjectNode fields = JetStreamJson.object();
        private final ArrayNode subjects = fields.putArray("subjects");
        private String after;
        private int bytes;
        private int scanned;

        /** Set off the loop, and read in the step after that. */
        private byte[] reply;

        Page(ApiCall call, Request request) {
            this.call = call;
            this.filter = SubjectFilter.of(Subjects.fromUtf8(request.filter()));
            this.prefix = Subjects.fromUtf8(request.prefix());
            this.limit = request.limit();
            this.search = request.contains().isEmpty()
                    ? null
                    : new TextSearch(List.of(request.contains().getBytes(StandardCharsets.UTF_8)));
            this.after = subjectOf(request.after());
        }

        @Override
        public SlicedRequest.Next step(StreamStore store, SlicedRequest request) {
            if (reply != null) {
                Responder.encoded(call, reply);
                return SlicedRequest.Next.DONE;
            }
            after = store.subjects(filter, prefix, after, Slices.SUBJECTS, this::add);
            scanned += Slices.SUBJECTS;
            if (after != null && hasRoom() && scanned < (search == null ? MAX_SCANNED : MAX_SEARCHED)) {
                return SlicedRequest.Next.STEP;
            }
            if (after != null && hasMore(store)) {
                fields.put("next", cursorOf(after));
            }
            if (subjects.size() > DEFAULT_LIMIT) {
                return request.after(() -> reply = Responder.encode(ResponseTypes.STREAM_SUBJECTS, fields));
            }
            Responder.ok(call, ResponseTypes.STREAM_SUBJECTS, fields);
            return SlicedRequest.Next.DONE;
        }

        /** Looks a little ahead, so that a full last page usually has no cursor. */
        private boolean hasMore(StreamStore store) {
            return store.subjects(filter, prefix, after, 64, (subject, state) -> false) != null;
        }

        private boolean add(String subject, SubjectState state) {
            if (search != null && !search.isIn(subject, prefix.length())) {
                return true;
            }
            subjects.addObject()
                    .put("subject", Subjects.toUtf8(subject))
                    .put("messages", state.messages())
                    .put("last_seq", state.lastSequence());
            bytes += subject.length();
            return hasRoom();
        }

        private boolean hasRoom() {
            return subjects.size() < limit && bytes < MAX_PAGE_BYTES;
        }
    }
}
