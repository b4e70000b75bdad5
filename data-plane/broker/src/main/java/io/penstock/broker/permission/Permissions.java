package io.penstock.broker.permission;

import static io.penstock.broker.permission.Inboxes.isInbox;
import static io.penstock.broker.permission.Inboxes.startsWithWildcard;

import io.penstock.broker.internal.AliasSubjects;
import io.penstock.broker.internal.OwnConsumers;
import io.penstock.broker.internal.PublishRights;
import io.penstock.claims.PresetMarks;
import io.penstock.protocol.Subjects;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one user may publish and subscribe to. Immutable, pure and thread-safe.
 *
 * <p>Without an allow list everything is allowed; deny wins. A wildcard is allowed when it is a subset of an allowed
 * pattern, denied when it is a subset of a denied one; when it merely overlaps a denied one it is allowed, and the
 * messages in the overlap are kept back at delivery ({@link #denyFilter}). With a response permission nothing may be
 * published except what the allow list names and tracked replies.
 *
 * <p>For an MQTT device, an allow entry that begins with a wildcard covers no inboxes; see {@link #forDevice}. With
 * {@link PresetMarks#OWN_INBOXES}, such an entry and {@code _INBOX.>} cover only an inbox that the subscription names.
 * The publish lists and the denials of subscriptions judge an {@linkplain AliasSubjects alias} as the inbox that it stands for.
 */
public final class Permissions {
    /** No restriction at all. */
    public static final Permissions ALL = new Permissions(SubjectPermission.ALL, SubjectPermission.ALL, null);

    /** Heap bytes of a list entry without its text. */
    private static final int ENTRY_BYTES = 96;

    /** Characters of entries that take about as long to check as one delivery. */
    private static final int CHARS_PER_WORK_UNIT = 1024;

    /** What an entry counts as beyond its text. */
    private static final int ENTRY_CHARS = 16;

    private final SubjectPermission publish;
    private final SubjectPermission subscribe;
    private final ResponsePermission responses;
    private final PublishRights publishRights;
    private final PublishRights subscribeRights;
    private final List<PatternEntry> subscribeAllow;
    private final List<PatternEntry> subscribeDeny;
    private final boolean device;
    private final boolean calloutService;
    private final boolean allowsQueues;

    /** The places in {@link #subscribeAllow} of the entries that name queues. */
    private final BitSet queueAllowances;

    private final boolean deniesQueues;
    private final boolean ownInboxes;
    private final boolean hidesInboxes;
    private final OwnConsumers ownConsumers;
    private final int work;

    // Subscriptions share these, so that a message reads each list once however many of them it matches.
    private final DenyFilter plainDenials = DenyFilter.shared(this::withholds);
    private final DenyFilter unnamedInternals = DenyFilter.shared(this::isUnnamedInternal);
    private final DenyFilter foreignInboxes = DenyFilter.shared(subject -> isForeignInbox(">", subject, null));
    private final DenyFilter forbidden = DenyFilter.shared(subject -> !canSubscribe(subject, null));
    private final Function<String, BitSet> denialsOfSubject = this::denialsMatching;
    private final Function<String, BitSet> denialsCovering = this::denialsCovering;
    private final Function<String, BitSet> allowancesOfSubject = this::allowancesOfSubject;
    private final Function<String, BitSet> allowancesOfInbox = this::allowancesOfInbox;

    /** @param responses null when replies get no leave of their own */
    public Permissions(SubjectPermission publish, SubjectPermission subscribe, ResponsePermission responses) {
        this(publish, subscribe, responses, false, false);
    }

    private Permissions(
            SubjectPermission publish,
            SubjectPermission subscribe,
            ResponsePermission responses,
            boolean device,
            boolean calloutService) {
        this.calloutService = calloutService;
        this.device = device;
        this.publish = publish;
        this.subscribe = subscribe;
        this.responses = responses;
        this.publishRights =
                new PublishRights(responses != null || !publish.allow().isEmpty(), publish.allow(), publish.deny());
        this.subscribeAllow =
                subscribe.allow().stream().map(PatternEntry::parse).toList();
        this.subscribeDeny = subscribe.deny().stream().map(PatternEntry::parse).toList();
        this.subscribeRights = new PublishRights(
                !subscribeAllow.isEmpty(),
                subscribeAllow.stream().map(PatternEntry::subject).toList(),
                subscribeDeny.stream()
                        .filter(entry -> entry.queue() == null)
                        .map(PatternEntry::subject)
                        .toList());
        this.work = (int) (sum(ENTRY_CHARS) / CHARS_PER_WORK_UNIT);
        this.queueAllowances = places(subscribeAllow, entry -> entry.queue() != null);
        this.allowsQueues = !queueAllowances.isEmpty();
        this.deniesQueues = subscribeDeny.stream().anyMatch(entry -> entry.queue() != null);
        this.ownInboxes = subscribe.allow().contains(PresetMarks.OWN_INBOXES);
        this.hidesInboxes = ownInboxes
                && responses == null
                && publishRights.needsAllow()
                && publish.allow().stream().noneMatch(entry -> Subjects.overlap(entry, PresetMarks.SHARED_INBOX));
        this.ownConsumers = new OwnConsumers(publishRights);
    }

    /**
     * The same lists for an MQTT device. It receives subjects that begin with {@code _} or {@code $}, and publishes to
     * inboxes, only where an allow entry names the first token.
     */
    public Permissions forDevice() {
        return new Permissions(publish, subscribe, responses, true, calloutService);
    }

    /** The same lists for the callout service of a managed account, which takes and answers requests in spite of them. */
    public Permissions forCalloutService() {
        return new Permissions(publish, subscribe, responses, device, true);
    }

    public boolean answersCallouts() {
        return calloutService;
    }

    /** The same with more denials. */
    public Permissions denying(List<String> toPublish, List<String> toSubscribe) {
        return new Permissions(
                publish.denying(toPublish), subscribe.denying(toSubscribe), responses, device, calloutService);
    }

    /** What one check counts against a connection's turn, in deliveries. */
    public int work() {
        return work;
    }

    /** Heap bytes of the lists. */
    public long bytes() {
        return sum(ENTRY_BYTES);
    }

    private long sum(int ofEntry) {
        return Stream.of(publish.allow(), publish.deny(), subscribe.allow(), subscribe.deny())
                .flatMap(List::stream)
                .mapToLong(entry -> (long) ofEntry + entry.length())
                .sum();
    }

    public boolean isDevice() {
        return device;
    }

    /** Whether deliveries must leave out a reply subject below {@code _INBOX.}: the user cannot answer there, and needs no other's token. */
    public boolean hidesInboxes() {
        return hidesInboxes;
    }

    public OwnConsumers ownConsumers() {
        return ownConsumers;
    }

    /** Whether a device may name this reply subject. Otherwise it could have a service publish anywhere. */
    public boolean canAskForReplyOn(String reply) {
        return canSubscribe(reply, null) || canPublish(reply);
    }

    /** Whether a device could have sent this request itself, to get the permission to answer it. */
    public boolean canForgeRequest(String subject, String reply) {
        return canPublish(subject) && canAskForReplyOn(reply);
    }

    public SubjectPermission publish() {
        return publish;
    }

    public SubjectPermission subscribe() {
        return subscribe;
    }

    /** Leave to answer, or null. */
    public ResponsePermission responses() {
        return responses;
    }

    public boolean isSameAs(Permissions other) {
        return device == other.device
                && calloutService == other.calloutService
                && publish.equals(other.publish)
                && subscribe.equals(other.subscribe)
                && Objects.equals(responses, other.responses);
    }

    /** Whether any publish is free, so that nothing need be checked. */
    public boolean publishesFreely() {
        return publishRights.allowsAll();
    }

    /** Whether the lists let the subject be published; tracked replies are the connection's business. */
    public boolean canPublish(String routed) {
        String subject = AliasSubjects.plain(routed);
        if (device
                && isInbox(subject)
                && publish.allow().stream()
                        .noneMatch(entry -> !startsWithWildcard(entry) && Subjects.isSubset(subject, entry))) {
            return false;
        }
        return publishRights.allows(subject);
    }

    /** The subjects that the user may subscribe to, plainly or in some queue group. */
    public PublishRights subscribeRights() {
        return subscribeRights;
    }

    public PublishRights publishRights() {
        return publishRights;
    }

    /** Whether {@code pattern} may be subscribed to, in {@code queue} or plainly (null). */
    public boolean canSubscribe(String pattern, String queue) {
        return isOwnCallout(pattern) || (isAllowed(pattern, queue) && !isDenied(pattern, queue));
    }

    private boolean isOwnCallout(String subject) {
        return calloutService && subject.equals(SystemDenials.CALLOUT_REQUEST);
    }

    /** What must be kept back from an allowed subscription, or null when nothing need be. */
    public DenyFilter denyFilter(String pattern, String queue) {
        DenyFilter listed = isOwnCallout(pattern) ? null : listedDenials(pattern, queue);
        DenyFilter others = forDevice(listed, pattern, queue);
        return ownInboxes && startsWithWildcard(pattern)
                ? foreignInboxes(pattern, queue).or(others)
                : others;
    }

    private DenyFilter foreignInboxes(String pattern, String queue) {
        return queue != null && allowsQueues
                ? notAllowed(queue, allowancesOfInbox, subject -> isInbox(subject) && !Inboxes.isSingle(pattern))
                : foreignInboxes;
    }

    /** Keeps back every subject that may not be subscribed to, for a pattern that was not judged as a whole. */
    public DenyFilter forbiddenSubjects(String pattern, String queue) {
        DenyFilter listed = queue != null && (allowsQueues || deniesQueues) ? forbiddenIn(queue) : forbidden;
        return ownInboxes && !Inboxes.isSingle(pattern) ? listed.or(foreignInboxes(pattern, queue)) : listed;
    }

    private DenyFilter forbiddenIn(String queue) {
        BitSet ofQueue = denials(entry -> entry.concerns(queue));
        DenyFilter denied = new DenyFilter((subject, answers) ->
                !isOwnCallout(subject) && answers.of(denialsCovering, subject).intersects(ofQueue));
        return subscribeAllow.isEmpty()
                ? denied
                : denied.or(notAllowed(queue, allowancesOfSubject, subject -> !isOwnCallout(subject)));
    }

    /** Keeps back those {@code concerned} subjects that {@link #isAllowed} refuses in this queue group. */
    private DenyFilter notAllowed(String queue, Function<String, BitSet> allowances, Predicate<String> concerned) {
        BitSet ofQueue = places(subscribeAllow, entry -> entry.queue() != null && entry.matchesQueue(queue));
        return new DenyFilter((subject, answers) -> {
            if (!concerned.test(subject)) {
                return false;
            }
            BitSet covering = answers.of(allowances, subject);
            return covering.intersects(queueAllowances) ? !covering.intersects(ofQueue) : covering.isEmpty();
        });
    }

    private BitSet denialsCovering(String routed) {
        String subject = AliasSubjects.plain(routed);
        return denials(entry -> Subjects.isSubset(subject, entry.subject()));
    }

    private BitSet allowancesOfSubject(String subject) {
        return allowances(subject, isNarrowed(subject));
    }

    private BitSet allowancesOfInbox(String subject) {
        return allowances(subject, true);
    }

    private BitSet allowances(String subject, boolean narrowed) {
        return places(subscribeAllow, entry -> allows(entry, subject, narrowed));
    }

    private DenyFilter forDevice(DenyFilter listed, String pattern, String queue) {
        if (!device || !startsWithWildcard(pattern)) {
            return listed;
        }
        DenyFilter internals = queue != null && allowsQueues
                ? notAllowed(queue, allowancesOfSubject, Permissions::isInternal)
                : unnamedInternals;
        return internals.or(listed);
    }

    private boolean isUnnamedInternal(String subject) {
        return isInternal(subject) && !isAllowed(subject, null);
    }

    /** Whether the subject is an inbox that a subscription to this pattern must not get, although one that names it may. */
    public boolean isForeignInbox(String pattern, String subject, String queue) {
        return ownInboxes && isInbox(subject) && !Inboxes.isSingle(pattern) && !isAllowed(subject, queue, true);
    }

    /** Whether the pattern names one inbox, which only the entries for every client's inbox allow. It may be another client's. */
    public boolean needsAlias(String pattern, String queue) {
        return ownInboxes && Inboxes.isSingle(pattern) && !isAllowed(pattern, queue, true);
    }

    /** Clients choose their own inbox prefixes, which by convention begin with an underscore. */
    private static boolean isInternal(String subject) {
        return subject.startsWith("_") || subject.startsWith("$");
    }

    /** Subscriptions share the deny list, so a long one does not make each of them larger. */
    private DenyFilter listedDenials(String subscribed, String queue) {
        String pattern = AliasSubjects.plain(subscribed);
        for (int i = 0; i < subscribeDeny.size(); i++) {
            PatternEntry entry = subscribeDeny.get(i);
            if (entry.concerns(queue) && Subjects.overlap(entry.subject(), pattern)) {
                return queue != null && deniesQueues ? queueDenials(queue) : plainDenials;
            }
        }
        return null;
    }

    private DenyFilter queueDenials(String queue) {
        BitSet ofQueue = denials(entry -> entry.concerns(queue));
        return new DenyFilter(
                (subject, answers) -> answers.of(denialsOfSubject, subject).intersects(ofQueue));
    }

    private BitSet denialsMatching(String routed) {
        String subject = AliasSubjects.plain(routed);
        return denials(entry -> Subjects.matches(entry.subject(), subject));
    }

    private BitSet denials(Predicate<PatternEntry> test) {
        return places(subscribeDeny, test);
    }

    private static BitSet places(List<PatternEntry> entries, Predicate<PatternEntry> test) {
        BitSet found = new BitSet();
        for (int i = 0; i < entries.size(); i++) {
            found.set(i, test.test(entries.get(i)));
        }
        return found;
    }

    private boolean withholds(String routed) {
        String subject = AliasSubjects.plain(routed);
        for (int i = 0; i < subscribeDeny.size(); i++) {
            PatternEntry entry = subscribeDeny.get(i);
            if (entry.queue() == null && Subjects.matches(entry.subject(), subject)) {
                return true;
            }
        }
        return false;
    }

    /** Denials for messages that show another subject than the one they are routed by; null when there are none. */
    public DenyFilter shownSubjectFilter(String queue) {
        return forDevice(listedDenials(">", queue), ">", queue);
    }

    private boolean isAllowed(String pattern, String queue) {
        return isAllowed(pattern, queue, isNarrowed(pattern));
    }

    private boolean isNarrowed(String pattern) {
        return ownInboxes && isInbox(pattern) && !Inboxes.isSingle(pattern);
    }

    private boolean allows(PatternEntry entry, String pattern, boolean narrowed) {
        boolean mustBeNamed = narrowed || (device && isInternal(pattern));
        return Subjects.isSubset(/* subset= */ pattern, /* pattern= */ entry.subject())
                && !(mustBeNamed && startsWithWildcard(entry.subject()))
                && !(narrowed && entry.queue() == null && entry.subject().equals(PresetMarks.SHARED_INBOX));
    }

    /** @param narrowed whether the entries that cover every client's inbox do not count */
    private boolean isAllowed(String pattern, String queue, boolean narrowed) {
        if (subscribeAllow.isEmpty()) {
            return true;
        }
        boolean plain = false;
        boolean queueNamed = false;
        boolean queueMatches = false;
        for (PatternEntry entry : subscribeAllow) {
            if (!allows(entry, pattern, narrowed)) {
                continue;
            }
            if (entry.queue() == null) {
                plain = true;
            } else if (queue != null) {
                queueNamed = true;
                queueMatches |= entry.matchesQueue(queue);
            }
        }
        return queueNamed ? queueMatches : plain;
    }

    private boolean isDenied(String subscribed, String queue) {
        String pattern = AliasSubjects.plain(subscribed);
        for (PatternEntry entry : subscribeDeny) {
            if (entry.concerns(queue) && Subjects.isSubset(/* subset= */ pattern, /* pattern= */ entry.subject())) {
                return true;
            }
        }
        return false;
    }
}
