package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Trash;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.api.request.VisibleStreams;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.loop.Slices;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One page of an account's streams, as STREAM.NAMES and STREAM.LIST ask for it.
 *
 * @param total the streams that match the request's subject
 * @param offset of the first on the page
 */
public record StreamPage<T>(int total, int offset, int limit, List<T> streams) {
    /** Subjects of so many streams are compared in one turn. */
    private static final int SLICE = 1000;

    private static final int COMPARISONS_PER_STREAM = 16;
    private static final int CHARS_PER_COMPARISON = 256;

    /**
     * Walks the streams in slices, taking turns with other accounts. Called on the control loop.
     *
     * @param streams in the order of their names
     */
    public static <T> void find(
            ApiCall call,
            Requests.StreamsPaged request,
            int limit,
            Iterator<T> streams,
            Function<T, StreamConfig> config,
            Consumer<StreamPage<T>> done) {
        String subject =
                request.subject() == null || request.subject().isEmpty() ? null : Subjects.fromUtf8(request.subject());
        List<T> page = new ArrayList<>();
        int[] total = {0};
        long[] bytes = {0};
        int[] shown = {limit};
        Predicate<String> visible = VisibleStreams.to(call);
        Consumer<T> visit = stream -> {
            StreamConfig one = config.apply(stream);
            if (lists(one, subject)
                    && visible.test(one.name())
                    && !Trash.hides(call, one)
                    && total[0]++ >= request.offset()
                    && page.size() < shown[0]) {
                page.add(stream);
                bytes[0] += limit == Views.LIST_PAGE ? Pages.bytes(one) : 0;
                // Some clients add the limit to the offset.
                shown[0] = bytes[0] < Pages.INFO_BYTES ? limit : page.size();
            }
        };
        Runnable end =
                () -> done.accept(new StreamPage<>(total[0], Pages.from(request.offset(), total[0]), shown[0], page));
        BooleanSupplier step =
                () -> Slices.step(streams, SLICE, stream -> weight(config.apply(stream), subject), visit, end);
        if (step.getAsBoolean()) {
            call.account().context().inSlices(step);
        }
    }

    /** What a stream counts for in a slice: each of its subjects may be compared with that of the request. */
    public static int weight(StreamConfig config, String subject) {
        int comparison = 1 + (subject == null ? 0 : subject.length() / CHARS_PER_COMPARISON);
        return 1 + (int) ((long) comparison * config.subjects().size() / COMPARISONS_PER_STREAM);
    }

    /** Whether a list shows a stream. The request's subject is in wire bytes, or null for all streams. */
    public static boolean lists(StreamConfig config, String subject) {
        if (subject == null) {
            return !MqttStreams.isMqtt(config.name());
        }
        return config.subjects().stream().anyMatch(own -> Subjects.overlap(Subjects.fromUtf8(own), subject));
    }

    /** The fields of an answer that describe the page. */
    public ObjectNode fields() {
        return Pages.page(total, offset, limit);
    }

    /** Answers STREAM.NAMES. */
    public void answerNames(ApiCall call, Function<T, String> name) {
        ObjectNode fields = fields();
        if (offset > 0 && offset == total) {
            fields.putNull("streams");
        } else {
            streams.stream().map(name).forEach(fields.putArray("streams")::add);
        }
        Responder.ok(call, "stream_names_response", fields);
    }
}
