package io.penstock.broker.leaf;

import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.protocol.Subjects;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What may cross one leaf link in each direction. Immutable and pure; subjects are wire bytes. */
public final class LinkRules {
    /** JetStream without a domain belongs to each side alone. */
    private static final List<String> OWN_JETSTREAM = List.of("$JS.API.>", "$KV.>", "$OBJ.>");

    private static final List<String> OWN_CONSENSUS = List.of("$JSC.>", "$NRG.>");

    /** Servers need these whatever a user may do: loop detection and replies across gateways. */
    private static final List<String> ALWAYS_ANNOUNCED = List.of("$LDS.", "_GR_.", "$GR.");

    private static final Pattern RECEIVERS_OWN =
            Pattern.compile("_INBOX[._].*|_R_\\..*|\\$JS\\.[MS]\\..*", Pattern.DOTALL);

    private final Direction in;
    private final Direction out;
    private final Permissions permissions;
    private final DenyFilter keptSubjects = DenyFilter.shared(this::keeps);

    /**
     * One direction.
     *
     * @param allowed the subjects of the permissions, without their queue groups
     * @param kept subjects that stay on their side without an error
     */
    private record Direction(List<String> allowed, List<String> denied, List<String> kept) {
        static Direction of(SubjectPermission permission, List<String> kept) {
            List<String> denied = permission.deny().stream()
                    .filter(entry -> subjectOf(entry).equals(entry))
                    .toList();
            return new Direction(
                    permission.allow().stream().map(LinkRules::subjectOf).toList(), denied, kept);
        }

        boolean permitsSome(String pattern) {
            return (allowed.isEmpty() || allowed.stream().anyMatch(entry -> Subjects.overlap(entry, pattern)))
                    && !covers(denied, pattern);
        }
    }

    /**
     * @param inbound what the other side may send
     * @param outbound what it may be sent; entries may name queue groups
     * @param keptIn further subjects that are dropped when they come
     * @param keptOut further subjects that are not sent
     */
    public LinkRules(SubjectPermission inbound, SubjectPermission outbound, List<String> keptIn, List<String> keptOut) {
        this.in = Direction.of(inbound, List.copyOf(keptIn));
        this.out = Direction.of(outbound, List.copyOf(keptOut));
        this.permissions = new Permissions(SubjectPermission.ALL, outbound, null);
    }

    /** The subjects that keep the JetStream systems of both sides apart. */
    public static List<String> ownJetStream(boolean systemAccount) {
        return systemAccount
                ? Stream.concat(OWN_JETSTREAM.stream(), OWN_CONSENSUS.stream()).toList()
                : OWN_JETSTREAM;
    }

    /** The prefix of a domain's API, with its last dot. */
    public static String apiOf(String domain) {
        return "$JS." + Subjects.fromUtf8(domain) + ".API.";
    }

    /** The subject that JetStream acts on for a subject of this domain's API; any other subject as it is. */
    public static String withoutDomain(String subject, String domain) {
        String api = apiOf(domain);
        if (!subject.startsWith(api)) {
            return subject;
        }
        String rest = subject.substring(api.length());
        return rest.startsWith("$") ? rest : "$JS.API." + rest;
    }

    private static String subjectOf(String entry) {
        return entry.strip().split("[ \t]", 2)[0];
    }

    private static boolean covers(List<String> patterns, String pattern) {
        for (String wider : patterns) {
            if (Subjects.isSubset(/* subset= */ pattern, /* pattern= */ wider)) {
                return true;
            }
        }
        return false;
    }

    private static boolean isAlwaysAnnounced(String pattern) {
        return ALWAYS_ANNOUNCED.stream().anyMatch(pattern::startsWith);
    }

    /** Whether a subject is the reply subject of an imported service, which permissions cannot name in advance. */
    public static boolean isServiceReply(String subject) {
        return subject.startsWith("_R_.") || subject.startsWith("_GR_.");
    }

    /** Whether the other side is told of interest in this pattern. */
    public boolean announces(String pattern) {
        return isAlwaysAnnounced(pattern)
                || isServiceReply(pattern)
                || (in.permitsSome(pattern) && !covers(in.kept, pattern));
    }

    /** The permissions of what the other side sends, without the subjects that are dropped. */
    public Permissions inbound() {
        return new Permissions(
                new SubjectPermission(
                        in.allowed,
                        Stream.concat(in.denied.stream(), in.kept.stream()).toList()),
                SubjectPermission.ALL,
                null);
    }

    /** Whether the permissions forbid the other side to send this subject. */
    public boolean isViolation(String subject) {
        return !((in.allowed.isEmpty() || covers(in.allowed, subject)) && !covers(in.denied, subject));
    }

    /**
     * Whether the other side may deliver a message of a stream on this subject and show it under its stored one. An inbox or
     * a copy's deliver subject was chosen by the receiver, so only denials count there. Elsewhere the stored subject must be
     * allowed too, or it could pose as another publisher to a wildcard subscription or a stream.
     */
    public boolean mayShow(String routed, String stored) {
        return RECEIVERS_OWN.matcher(routed).matches() ? !covers(in.denied, stored) : !isViolation(stored);
    }

    /** Whether the permissions limit what the other side may send. */
    public boolean limitsInbound() {
        return !in.allowed.isEmpty() || !in.denied.isEmpty();
    }

    /** Whether the permissions let the other side have any message of this pattern. */
    public boolean permitsInterest(String pattern) {
        return isAlwaysAnnounced(pattern) || out.permitsSome(pattern);
    }

    /** Whether no message of this pattern is sent, although the permissions may allow it. */
    public boolean keeps(String pattern) {
        return covers(out.kept, pattern);
    }

    /** The messages that a subscription of the other side must not get; null when there are none. */
    public DenyFilter filter(String pattern, String queue) {
        if (permissions.subscribe().isUnlimited()
                && out.kept.stream().noneMatch(kept -> Subjects.overlap(kept, pattern))) {
            return null;
        }
        return keptSubjects.or(permissions.forbiddenSubjects(pattern, queue));
    }

    /** Denials for messages that show another subject than the one they are routed by; null when there are none. */
    public DenyFilter shownFilter() {
        return permissions.shownSubjectFilter(null);
    }

    /** Heap bytes of the lists that the other side may have chosen. */
    public long bytes() {
        return out.kept.stream().mapToLong(subject -> 64L + subject.length()).sum();
    }
}
