package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.delivery.deadletter.DeadLetterPlaces;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** The findings on the limits of one stream. Pure. */
final class StreamRules {
    private static final long SMALLEST_BYTE_LIMIT = 50L << 20;

    private final Facts facts;
    private final Thresholds thresholds;
    private final StreamSample stream;
    private final StreamInfo info;
    private final Target target;
    private final boolean takesDeadLetters;

    StreamRules(Facts facts, Thresholds thresholds, StreamSample stream) {
        this.facts = facts;
        this.takesDeadLetters = facts.deadLetters().holders().contains(stream.name());
        this.thresholds = thresholds;
        this.stream = stream;
        this.info = stream.info();
        this.target = Target.ofStream(stream.name());
    }

    static boolean keepsDeadLetters(StreamSample stream) {
        return stream.info().metadata().has(DeadLetterPlaces.MARK);
    }

    /** A round number that is at least twice what the stream holds. */
    private static long byteLimitFor(StreamSample stream) {
        long least = Math.max(SMALLEST_BYTE_LIMIT, 2 * stream.info().bytes());
        return LongStream.iterate(1L << 20, unit -> unit << 10)
                .flatMap(unit ->
                        LongStream.of(1, 2, 5, 10, 20, 50, 100, 200, 500).map(times -> times * unit))
                .filter(limit -> limit >= least)
                .findFirst()
                .orElseThrow();
    }

    /** Buckets are left alone: their clients wait for acknowledgements, and dropping old revisions is their purpose. */
    void check(Trends trends, Verdicts verdicts) {
        if (target.type() != Target.Type.STREAM || info.isSealed()) {
            return;
        }
        if (limit("max_bytes") <= 0 && !keepsDeadLetters(stream)) {
            verdicts.found(noByteLimit());
        }
        // A failover mirror has its origin's limits and consumers, so the origin reports any loss.
        if (info.json().has("failover")) {
            return;
        }
        // A first byte limit or more replicas do not end a loss that the limit on messages causes.
        Object limits = List.of(info.created(), info.config().path("discard"), bindingLimits());
        Trends.Counter dropped = new Trends.Counter("dropped", target, limits);
        Trends.Counter refused = new Trends.Counter("refused", target, limits);
        Trends.Counter expired = new Trends.Counter("expired", target, List.of(info.created(), info.maxAgeNanos()));
        JsonNode status = stream.status();
        if (status.isObject()) {
            expiring(trends.observe(
                            expired, status, status.path("expired_unread").asLong()))
                    .ifPresent(verdicts::found);
        } else {
            trends.unread(expired);
        }
        // If the stream is also full, that finding replaces the one on expiry.
        if (status.isObject()) {
            dropping(trends, dropped).ifPresent(verdicts::found);
        } else {
            trends.unread(dropped);
            verdicts.undecided(FindingKind.DROPPING_UNREAD, target, basis());
        }
        if (status.isObject()) {
            refusing(trends.observe(
                            refused,
                            status,
                            status.path("refused_without_reply").asLong()))
                    .ifPresent(verdicts::found);
        } else {
            trends.unread(refused);
            verdicts.undecided(FindingKind.REFUSED_PUBLISHES, target, basis());
        }
    }

    private Finding noByteLimit() {
        // Work queues, interest streams and dead-letter streams hold only messages that are still needed.
        boolean drops = !info.discardsNew() && keepsReadMessages() && !takesDeadLetters;
        List<Fix> fixes = new ArrayList<>(List.of(byteLimit("set_byte_limit", "Limit it to ", drops)));
        if (drops && stream.consumers().stream().anyMatch(one -> one.info().isDurable())) {
            fixes.add(byteLimit("refuse_beyond_limit", "Refuse messages beyond ", false));
        }
        return finding(
                FindingKind.NO_BYTE_LIMIT,
                Severity.INFO,
                "The stream has no byte limit",
                archives()
                        ? "It can grow until the account's archive is full, and then the account's other streams stop archiving too."
                        : "It can grow until the account's storage is full, and then the account's other streams refuse messages too.",
                List.of(Evidence.bytes("Stored", info.bytes()), Evidence.count("Messages", info.messages())),
                "Choose a size that holds the longest backlog that you expect.",
                fixes);
    }

    private Fix byteLimit(String id, String label, boolean drops) {
        long bytes = byteLimitFor(stream);
        List<Fix.Change> changes =
                new ArrayList<>(List.of(new Fix.Change("max_bytes", "unlimited", Figures.bytes(bytes))));
        ObjectNode body = Fix.newBody().put("max_bytes", bytes);
        if (!drops && !info.discardsNew()) {
            changes.add(new Fix.Change("discard", "old", "new"));
            body.put("discard", "new");
        }
        return new Fix(
                id,
                Fix.Action.UPDATE_STREAM,
                label + Figures.bytes(bytes),
                (archives()
                                ? "The limit counts archived messages too."
                                : "The limit is reserved from the account's storage.")
                        + " Nothing is removed now; when the stream is full, "
                        + (drops ? "its oldest messages are dropped, read or not." : "new messages are refused."),
                changes,
                body);
    }

    private Optional<Finding> dropping(Trends trends, Trends.Counter counter) {
        long discarded = stream.status().path("discarded_unread").asLong();
        boolean bounded = !info.discardsNew() && (limit("max_bytes") > 0 || limit("max_msgs") > 0);
        Optional<ConsumerSample> last = stream.consumers().stream()
                .filter(one -> bounded && one.info().isDurable() && missed(one) > 0)
                .max(Comparator.comparingLong(this::missed));
        long unread = bounded ? trends.growth(counter, stream.status(), discarded) : 0;
        long recent = trends.observe(counter, stream.status(), discarded, unread);
        if (recent == 0) {
            return Optional.empty();
        }
        Fix refuse = new Fix(
                "refuse_new",
                Fix.Action.UPDATE_STREAM,
                "Refuse new messages instead",
                "A full stream then keeps what it has, and publishers get an error. "
                        + (keepsReadMessages()
                                ? "Acknowledgements free no room in this stream: it stays full until messages expire or are purged."
                                : "Room returns as consumers acknowledge."),
                List.of(new Fix.Change("discard", "old", "new")),
                Fix.newBody().put("discard", "new"));
        return Optional.of(finding(
                FindingKind.DROPPING_UNREAD,
                Severity.CRITICAL,
                "Unread messages are being dropped",
                "The stream is full and has discard: old. In the last %s it dropped %s that %s had not read."
                        .formatted(
                                Figures.span(thresholds.window()),
                                Figures.count(recent, "message"),
                                last.map(this::reader).orElse("a consumer")),
                withFill(Evidence.affectedMessages("Dropped unread in " + Figures.span(thresholds.window()), recent)),
                "More room only buys time if the consumer is slower than the publishers.",
                keepsReadMessages() ? List.of(moreRoom(), refuse) : List.of(refuse, moreRoom())));
    }

    private Optional<Finding> expiring(long expired) {
        boolean aged = info.maxAgeNanos() > 0;
        boolean ownTtl = info.config().path("allow_msg_ttl").asBoolean();
        if (expired == 0 || !(aged || ownTtl)) {
            return Optional.empty();
        }
        Duration age = Duration.ofNanos(info.maxAgeNanos());
        String window = Figures.span(thresholds.window());
        String cause = aged && ownTtl ? "max_age or Nats-TTL" : aged ? "max_age" : "Nats-TTL";
        Evidence count = Evidence.affectedMessages("Expired unread in " + window, expired);
        return Optional.of(finding(
                FindingKind.DROPPING_UNREAD,
                Severity.CRITICAL,
                "Unread messages are expiring",
                "In the last %s, %s removed %s that a consumer had not received or acknowledged."
                        .formatted(window, cause, Figures.count(expired, "message")),
                aged ? List.of(count, Evidence.span("max_age", age)) : List.of(count),
                stream.consumers().stream()
                        .filter(one -> one.info().isDurable())
                        .max(Comparator.comparingLong(ConsumerSample::lagMessages))
                        .flatMap(facts::connectorOf)
                        .map(connector -> "Check the connector " + connector.name() + ", which is furthest behind.")
                        .orElse(
                                info.consumerCount() == 0
                                        ? "The stream has no consumer. Create one and start its workers."
                                        : "Add workers to the consumer that is behind, or delete it if nobody needs it."),
                aged ? List.of(raiseMaxAge(age)) : List.of()));
    }

    private static Fix raiseMaxAge(Duration age) {
        Duration next = age.multipliedBy(2);
        return new Fix(
                "raise_max_age",
                Fix.Action.UPDATE_STREAM,
                "Raise max_age to " + Figures.span(next),
                "The stream keeps messages twice as long and needs more storage. Lost messages do not come back.",
                List.of(new Fix.Change("max_age", Spans.text(age), Spans.text(next))),
                Fix.newBody().put("max_age", Spans.text(next)));
    }

    private String reader(ConsumerSample consumer) {
        return facts.connectorOf(consumer)
                .map(connector -> "the connector " + connector.name())
                .orElse(consumer.name());
    }

    /** How many sequences before the stream's first one the consumer never got. */
    private long missed(ConsumerSample consumer) {
        ConsumerInfo reader = consumer.info();
        boolean filtered =
                reader.config().hasNonNull("filter_subject") || reader.config().hasNonNull("filter_subjects");
        // A filtered consumer that is up to date may stand far back, at the last message that matched.
        if (reader.numPending() == 0 || (filtered && reader.numWaiting() > 0 && !reader.isWindowFull())) {
            return 0;
        }
        return info.firstSeq() - 1 - reader.deliveredStreamSeq();
    }

    private Optional<Finding> refusing(long refused) {
        if (refused == 0) {
            return Optional.empty();
        }
        boolean bounded = info.discardsNew() && (limit("max_bytes") > 0 || limit("max_msgs") > 0);
        return Optional.of(finding(
                FindingKind.REFUSED_PUBLISHES,
                Severity.CRITICAL,
                "Publishers lose messages without knowing",
                "In the last %s the stream refused %s that asked for no acknowledgement."
                        .formatted(Figures.span(thresholds.window()), Figures.count(refused, "message")),
                withFill(Evidence.affectedMessages("Refused in " + Figures.span(thresholds.window()), refused)),
                (bounded ? "" : "Check the account's storage, max_msg_size and the limit for each subject. ")
                        + (archives() ? "A stream also refuses messages while its archive is full or behind. " : "")
                        + "Publish with JetStream, so that a publisher hears of a refusal and can retry.",
                bounded ? List.of(moreRoom()) : List.of()));
    }

    /** Of max_bytes and max_msgs, the one that the stream is closer to. */
    private String nearestLimit() {
        double bytes = limit("max_bytes") > 0 ? (double) info.bytes() / (double) limit("max_bytes") : -1;
        double messages = limit("max_msgs") > 0 ? (double) info.messages() / (double) limit("max_msgs") : -1;
        return messages >= bytes ? "max_msgs" : "max_bytes";
    }

    private List<Long> bindingLimits() {
        return List.of(limit("max_msgs"), "max_bytes".equals(nearestLimit()) ? limit("max_bytes") : 0);
    }

    Fix moreRoom() {
        String field = nearestLimit();
        long next = 2 * Math.min(limit(field), Long.MAX_VALUE / 2);
        java.util.function.LongFunction<String> words = "max_bytes".equals(field) ? Figures::bytes : Figures::count;
        return new Fix(
                "raise_limit",
                Fix.Action.UPDATE_STREAM,
                "Raise " + field + " to " + words.apply(next),
                "The stream gets more room, from the account's " + (archives() ? "archive" : "storage")
                        + ". Nothing is removed, and lost messages do not come back.",
                List.of(new Fix.Change(field, words.apply(limit(field)), words.apply(next))),
                Fix.newBody().put(field, next));
    }

    private List<Evidence> withFill(Evidence first) {
        List<Evidence> evidence = new ArrayList<>(List.of(first));
        boolean bytes = "max_bytes".equals(nearestLimit());
        evidence.add(bytes ? Evidence.bytes("Stored", info.bytes()) : Evidence.count("Messages", info.messages()));
        if (limit(nearestLimit()) > 0) {
            evidence.add(
                    bytes
                            ? Evidence.bytes("max_bytes", limit("max_bytes"))
                            : Evidence.count("max_msgs", limit("max_msgs")));
        }
        return evidence;
    }

    private boolean archives() {
        return ArchiveSetting.anyIn(info.config());
    }

    private boolean keepsReadMessages() {
        return "limits".equals(info.retention());
    }

    private long limit(String field) {
        return info.config().path(field).asLong();
    }

    private String basis() {
        return Basis.of(info.json());
    }

    private Finding finding(
            FindingKind kind,
            Severity severity,
            String title,
            String summary,
            List<Evidence> evidence,
            String advice,
            List<Fix> fixes) {
        return new Finding(kind, severity, target, title, summary, evidence, advice, fixes, basis());
    }
}
