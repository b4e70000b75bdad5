package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Requests that look at streams. */
public final class StreamRequests {
    private static final int SUBJECTS_PAGE = 100_000;

    private final JetStreamOptions options;

    public StreamRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void info(ApiCall call, String name) throws InvalidJsonException {
        Requests.StreamInfoRequest request = Calls.optional(call, Requests.StreamInfoRequest.class, options.strict());
        StreamLeader stream = Calls.stream(call, name);
        info(call, request, stream.group(), stream.machine());
    }

    public static void info(
            ApiCall call, Requests.StreamInfoRequest request, GroupContext engine, StreamMachine stream) {
        List<Long> deleted = null;
        if (request.deletedDetails()) {
            List<Long> missing = new ArrayList<>();
            stream.store().deleted(missing::add);
            deleted = missing;
        }
        int total = 0;
        int limit = 0;
        int offset = 0;
        Map<String, Long> subjects = null;
        if (request.subjectsFilter() != null && !request.subjectsFilter().isEmpty()) {
            TreeMap<String, Long> all = new TreeMap<>();
            stream.store().subjects(SubjectFilter.of(Subjects.fromUtf8(request.subjectsFilter())), (subject, state) -> {
                all.put(Subjects.toUtf8(subject), state.messages());
                return true;
            });
            total = all.size();
            limit = total == 0 ? 0 : SUBJECTS_PAGE;
            offset = total == 0 ? 0 : Math.max(0, request.offset());
            subjects = slice(all, offset);
        }
        ObjectNode fields = Pages.page(total, offset, limit);
        fields.setAll(JetStreamJson.tree(Views.stream(engine, stream, true, true, subjects, deleted)));
        Responder.ok(call, "stream_info_response", fields);
    }

    private static Map<String, Long> slice(Map<String, Long> all, int offset) {
        if (offset >= all.size()) {
            return null;
        }
        if (offset == 0 && all.size() <= SUBJECTS_PAGE) {
            return all;
        }
        Map<String, Long> page = new TreeMap<>();
        all.entrySet().stream().skip(offset).limit(SUBJECTS_PAGE).forEach(e -> page.put(e.getKey(), e.getValue()));
        return page;
    }
}
