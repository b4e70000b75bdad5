package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamNames;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** Finds the consumers that have a dead-letter subject, and the streams that store their dead letters. */
@ApplicationScoped
public class DeadLetterPlaces {
    /** Marks a stream that was made for dead letters, so that those of deleted consumers are found. */
    public static final String MARK = "penstock.dead_letters";

    /** The most streams whose consumers one page of consumers looks at. */
    private static final int MAX_STREAMS_VISITED = 200;

    private final StreamNames names;
    private final StreamAccess access;
    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final Statuses statuses;

    DeadLetterPlaces(
            StreamAccess access, JetStream jetStream, StreamSubjects subjects, Statuses statuses, StreamNames names) {
        this.names = names;
        this.access = access;
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.statuses = statuses;
    }

    /**
     * Where to look for dead letters: a stream, and a subject or {@code >}.
     *
     * @param others whether it is all of the stream but that subject
     */
    record Place(StreamAccess.Found stream, String subject, boolean others) {
        Place(StreamAccess.Found stream, String subject) {
            this(stream, subject, false);
        }

        /** The subjects to read. */
        String pattern() {
            return others ? ">" : subject;
        }

        /** Whether a message that was read with {@link #pattern} belongs to this place. */
        boolean has(String messageSubject) {
            return !others || !subject.equals(messageSubject);
        }

        /** Orders places. Neither names nor subjects contain a space. */
        String key() {
            return stream.name() + " " + subject + (others ? " >" : "");
        }
    }

    /** Letters from before a failover carry a former name of their stream. */
    DeadLetterFilter filter(String account, String stream, String consumer, String reason) {
        if (stream == null || !Names.isBrokerName(stream)) {
            return new DeadLetterFilter(stream, List.of(), consumer, reason);
        }
        String live = access.liveName(account, stream);
        return new DeadLetterFilter(live, names.former(account, live), consumer, reason);
    }

    /** The living stream that takes the subject. */
    Optional<StreamAccess.Found> holder(String account, String subject) {
        return access.list(account, subject, StreamKind.STREAM, false).stream().findFirst();
    }

    /** Every place that may have dead letters for the filter, in order of keys. */
    List<Place> of(String account, DeadLetterFilter filter) {
        Optional<Place> own = subjectOf(account, filter)
                .flatMap(subject -> holder(account, subject).map(stream -> place(stream, subject)));
        if (own.isPresent()) {
            return withEarlierSubjects(own.get());
        }
        List<StreamAccess.Found> streams = access.list(account, null, StreamKind.STREAM, false);
        List<StreamAccess.Found> origins = streams.stream()
                .filter(one -> filter.stream() == null || filter.stream().equals(one.name()))
                .toList();
        List<String> used = withDeadLetters(account, origins).stream()
                .flatMap(info -> info.deadLetterSubject().stream())
                .distinct()
                .toList();
        return streams.stream()
                .flatMap(stream -> stream.info().metadata().has(MARK)
                        ? Stream.of(new Place(stream, ">"))
                        : used.stream()
                                .filter(stream::takes)
                                .map(subject -> place(stream, subject))
                                .distinct())
                .sorted(Comparator.comparing(Place::key))
                .toList();
    }

    /** The parts of one stream that may have dead letters for the filter, in order of keys. */
    List<Place> in(String account, String stream, DeadLetterFilter filter) {
        Place whole = whole(account, stream);
        return withEarlierSubjects(subjectOf(account, filter)
                .filter(whole.stream()::takes)
                .map(subject -> place(whole.stream(), subject))
                .orElse(whole));
    }

    Place whole(String account, String stream) {
        return new Place(access.find(account, stream), ">");
    }

    /** A consumer's present subject comes first, so that other consumers' letters do not delay the first page. */
    private static List<Place> withEarlierSubjects(Place own) {
        return own.subject().equals(">") ? List.of(own) : List.of(own, new Place(own.stream(), own.subject(), true));
    }

    /** A page of consumers. The cursor is a stream and a consumer, or a stream alone when all of its consumers were seen. */
    StreamSubjects.Page<ObjectNode> consumers(String account, Window window) {
        String[] after = (window.after() == null ? "" : window.after()).split(" ", 2);
        List<StreamAccess.Found> streams = access.list(account, null, StreamKind.STREAM, false);
        List<StreamAccess.Found> ahead = streams.stream()
                .filter(stream -> stream.info().consumerCount() > 0)
                .filter(stream -> stream.name().compareTo(after[0]) >= (after.length == 2 ? 0 : 1))
                .toList();
        List<StreamAccess.Found> visited = ahead.subList(0, Math.min(ahead.size(), MAX_STREAMS_VISITED));
        List<ConsumerInfo> found = withDeadLetters(account, visited).stream()
                .filter(info -> !info.json().path("standby").asBoolean())
                .filter(info -> !info.stream().equals(after[0]) || info.name().compareTo(after[1]) > 0)
                .toList();
        List<ConsumerInfo> shown = found.subList(0, Math.min(found.size(), window.size()));
        List<ObjectNode> rows = Parallel.all(shown, info -> row(account, info, streams));
        Statuses.addTo(
                rows,
                row -> statuses.consumer(
                        account,
                        row.path("stream").asText(),
                        row.path("consumer").asText()));
        if (shown.size() < found.size()) {
            return new StreamSubjects.Page<>(
                    rows, shown.getLast().stream() + " " + shown.getLast().name());
        }
        return new StreamSubjects.Page<>(
                rows, visited.size() < ahead.size() ? visited.getLast().name() : null);
    }

    private ObjectNode row(String account, ConsumerInfo info, List<StreamAccess.Found> streams) {
        String subject = info.deadLetterSubject().orElseThrow();
        Optional<StreamAccess.Found> holder =
                streams.stream().filter(stream -> stream.takes(subject)).findFirst();
        OptionalLong stored = holder.isEmpty() || transforms(holder.get())
                ? OptionalLong.empty()
                : subjects.sum(
                        new StreamSubjects.Query(account, holder.get().name(), subject),
                        StreamSubjects.Subject::messages);
        return JsonNodeFactory.instance
                .objectNode()
                .put("stream", info.stream())
                .put("consumer", info.name())
                .put("subject", subject)
                .put("dead_letter_stream", holder.map(StreamAccess.Found::name).orElse(null))
                .put("messages", stored.isPresent() ? Long.toString(stored.getAsLong()) : null)
                .put("max_deliver", info.config().path("max_deliver").asLong(-1));
    }

    /** In the order of the streams, and by name within one. */
    private List<ConsumerInfo> withDeadLetters(String account, List<StreamAccess.Found> streams) {
        return Parallel.all(
                        streams.stream()
                                .filter(stream -> stream.info().consumerCount() > 0)
                                .toList(),
                        stream ->
                                JetStream.ifThere(() -> jetStream.consumers(account, stream.name()))
                                        .orElse(List.of())
                                        .stream()
                                        .filter(info -> info.deadLetterSubject().isPresent())
                                        .sorted(Comparator.comparing(ConsumerInfo::name))
                                        .toList())
                .stream()
                .flatMap(List::stream)
                .toList();
    }

    private Optional<String> subjectOf(String account, DeadLetterFilter filter) {
        return filter.isOfOneConsumer()
                ? JetStream.ifThere(() -> jetStream.consumer(account, filter.stream(), filter.consumer()))
                        .flatMap(ConsumerInfo::deadLetterSubject)
                        .filter(SubjectPatterns::isPattern)
                : Optional.empty();
    }

    private static Place place(StreamAccess.Found stream, String subject) {
        return new Place(stream, transforms(stream) ? ">" : subject);
    }

    /** Such a stream stores dead letters under another subject than the consumer's. */
    private static boolean transforms(StreamAccess.Found stream) {
        return stream.info().config().hasNonNull("subject_transform");
    }
}
