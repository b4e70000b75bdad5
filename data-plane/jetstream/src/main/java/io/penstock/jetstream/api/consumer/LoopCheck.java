package io.penstock.jetstream.api.consumer;

import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.consumer.deadletter.StreamLookup;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds out whether a consumer would get its own dead letters again: through transforms, republish, mirrors, sources and
 * the dead letters of other consumers. It knows this account's present configurations, and does not wait for streams that
 * do not answer. What it misses is bounded by the hops that dead letters count. Owned by the loop.
 */
final class LoopCheck {
    private static final int MOST_PLACES = 32;
    private static final int MOST_STREAMS = 10_000;

    /** @param path the subjects and streams on the way, for the error */
    private record Visit(SubjectPaths.Place place, String path) {}

    private final StreamLeader stream;
    private final String name;
    private final SubjectFilter filter;
    private final StreamLookup streams;
    private final LetterCalls calls;
    private final Consumer<ApiError> done;
    private final List<StreamConfig> copiers;
    private final Set<String> seen = new HashSet<>();

    /** Places whose consumers are yet to be asked. */
    private final ArrayDeque<Visit> open = new ArrayDeque<>();

    private String loop;

    private LoopCheck(StreamLeader stream, String name, ConsumerConfig config, Consumer<ApiError> done) {
        this.stream = stream;
        this.name = name;
        this.filter = ConsumerState.filterOf(config);
        this.streams = new StreamLookup(stream.group(), stream.account());
        this.calls = new LetterCalls(stream.account());
        this.done = done;
        this.copiers = streams.all()
                .limit(MOST_STREAMS)
                .filter(other -> other.mirror() != null || !other.sources().isEmpty())
                .toList();
    }

    /**
     * @param asks whether other consumers are taken into account, which takes requests to their streams
     * @param done hears the refusal, or null
     */
    static void run(StreamLeader stream, String name, ConsumerConfig config, boolean asks, Consumer<ApiError> done) {
        LoopCheck check = new LoopCheck(stream, name, config, done);
        check.published(Subjects.fromUtf8(ConsumerFeatures.of(config).deadLetterSubject()), "");
        if (!asks) {
            check.open.clear();
        }
        check.askNext();
    }

    private void published(String subject, String path) {
        StreamConfig target = streams.taking(Subjects.toUtf8(subject));
        if (target != null) {
            reached(
                    new SubjectPaths.Place(target, SubjectPaths.storedAs(target, subject)),
                    path + Subjects.toUtf8(subject) + " -> ");
        }
    }

    private void reached(SubjectPaths.Place place, String before) {
        String path = before + "stream " + place.stream().name();
        if (loop != null
                || seen.size() == MOST_PLACES
                || !seen.add(place.stream().name() + " " + place.subject())) {
            return;
        }
        if (isOwn(place) && filter.matches(place.subject())) {
            loop = path;
            return;
        }
        open.add(new Visit(place, path));
        String republished = SubjectPaths.republished(place);
        if (republished != null) {
            published(republished, path + " -> ");
        }
        copiers.forEach(other -> SubjectPaths.copies(place, other).forEach(copy -> reached(copy, path + " -> ")));
    }

    private boolean isOwn(SubjectPaths.Place place) {
        return place.stream().name().equals(stream.name());
    }

    private void askNext() {
        Visit visit = loop == null ? open.poll() : null;
        if (visit == null) {
            calls.close();
            String cause = ConsumerFeatures.DEAD_LETTER_SUBJECT
                    + " forms a loop, in which the consumer gets its own dead letters: ";
            done.accept(
                    loop == null ? null : ConsumerFeatures.invalid(cause + loop).error());
            return;
        }
        LetterRequest routes = new LetterRequest.Routes(visit.place.subject(), isOwn(visit.place) ? name : "");
        calls.ask(visit.place.stream().name(), routes, reply -> {
            if (!reply.isOk()) {
                open.clear();
            }
            for (ByteReader in = new ByteReader(reply.body()); in.hasMore(); ) {
                published(Subjects.fromUtf8(in.text()), visit.path + " -> dead letters on ");
            }
            askNext();
        });
    }
}
