package io.penstock.controlplane.tenants.group;

import io.penstock.claims.PresetMarks;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.protocol.Subjects;
import jakarta.annotation.Nullable;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** What users of a signing-key group may do. Null fields take the open default of {@link #everything}. */
@Schema(
        input = true,
        description = "What users of the group may do. Subject lists left empty allow everything in the "
                + "account; `$SYS` requests are refused but for the information of the client itself and "
                + "the connections of its account.")
public record ScopeTemplate(
        SubjectPermission publish,
        SubjectPermission subscribe,
        @Nullable ResponsePermission responses,
        @Doc("-1 is unlimited.") Long subscriptions,
        @Doc("-1 is the account's limit.") Long payloadBytes,
        @Doc("-1 is unlimited.") Long dataBytes,

        @Doc(
                value = "Empty: all.",
                values = {"STANDARD", "WEBSOCKET", "LEAFNODE", "MQTT", "MQTT_WS", "IN_PROCESS"})
        List<String> connectionTypes,

        @Doc("Empty: from anywhere.") List<String> sourceCidrs,
        Boolean bearer,

        @Doc(
                value = "What users may do, without JetStream's subjects. With a preset, only its subjects and "
                        + "those of the allow lists are allowed. A patch that leaves `presets` out keeps them; an "
                        + "empty list removes them.",
                maxItems = 32)
        List<Preset> presets,

        @Doc("Connections of one user at a time, over all its credentials and the nodes of a region; -1 is unlimited. "
                + "A user may have twice as many of its own consumers on a stream, or watchers on a bucket. "
                + "A new group with the preset `inbox` gets 10, unless it is a service's; any other gets -1. "
                + "A patch that leaves it out keeps it.")
        Long connections) {
    /** Of an end user or a device in a new group. */
    public static final long DEFAULT_CONNECTIONS = 10;

    /** What a client may ask the system account through its own account: about itself. */
    static final String OWN_INFO = "$SYS.REQ.USER.INFO";

    private static final String STREAM_NAMES = "$JS.API.STREAM.NAMES";
    private static final String STREAM_LIST = "$JS.API.STREAM.LIST";

    private static final Set<String> EVERYTHING = Set.of(">", "*.>");

    public static final ResponsePermission ONE_RESPONSE = new ResponsePermission(1, "2m");

    /** Subjects; an empty allow list allows everything that is not denied. */
    @Schema(input = true)
    public record SubjectPermission(List<String> allow, List<String> deny) {
        SubjectPermission withDefaults() {
            return new SubjectPermission(
                    allow == null ? List.of() : List.copyOf(allow), deny == null ? List.of() : List.copyOf(deny));
        }
    }

    /** Replies to what was received, however few subjects may be published to. */
    @Schema(input = true)
    public record ResponsePermission(
            @Doc(value = "-1 is unlimited.", required = true)
            long max,

            @Doc(
                    value = "A duration such as \"90s\", \"15m\", \"72h\", \"1h30m\".",
                    format = "duration-go",
                    required = true)
            String ttl) {}

    /** Everything in the account. */
    public static ScopeTemplate everything() {
        return new ScopeTemplate(null, null, null, null, null, null, null, null, null, null, null).withDefaults();
    }

    public ScopeTemplate withDefaults() {
        SubjectPermission open = new SubjectPermission(null, null);
        return new ScopeTemplate(
                (publish == null ? open : publish).withDefaults(),
                (subscribe == null ? open : subscribe).withDefaults(),
                responses,
                subscriptions == null ? -1 : subscriptions,
                payloadBytes == null ? -1 : payloadBytes,
                dataBytes == null ? -1 : dataBytes,
                connectionTypes == null ? List.of() : List.copyOf(connectionTypes),
                sourceCidrs == null ? List.of() : List.copyOf(sourceCidrs),
                bearer != null && bearer,
                presets == null ? List.of() : List.copyOf(presets),
                connections == null ? -1 : connections);
    }

    /** As {@link #withDefaults}, with a bound on the connections of end users. A service's instances share one user. */
    public ScopeTemplate forNewGroup() {
        ScopeTemplate own = withDefaults();
        boolean serves = own.isService() && (own.has(Preset.Kind.CONSUME) || own.has(Preset.Kind.RESPOND));
        return connections == null && own.has(Preset.Kind.INBOX) && !serves
                ? own.withConnections(DEFAULT_CONNECTIONS)
                : own;
    }

    public ScopeTemplate withConnections(Long most) {
        return new ScopeTemplate(
                publish,
                subscribe,
                responses,
                subscriptions,
                payloadBytes,
                dataBytes,
                connectionTypes,
                sourceCidrs,
                bearer,
                presets,
                most);
    }

    /** Keeps the earlier presets and bound if this template leaves them out, so that a client that does not know them opens nothing. */
    public ScopeTemplate orKeptFrom(ScopeTemplate earlier) {
        return with(new PermissionSet(publish, subscribe, responses), presets == null ? earlier.presets() : presets)
                .withConnections(connections == null ? earlier.connections() : connections);
    }

    /** The same rights without presets: their subjects are added to the allow lists, which then are never empty. */
    public ScopeTemplate compiled() {
        return compiled(Optional.empty());
    }

    /** As {@link #compiled()}, with the subjects for clients that name the service's JetStream domain. */
    public ScopeTemplate compiled(Optional<String> domain) {
        ScopeTemplate own = withDefaults();
        if (own.presets().isEmpty()) {
            return own;
        }
        Set<String> publishing = new LinkedHashSet<>(own.publish().allow());
        Set<String> subscribing = new LinkedHashSet<>(own.subscribe().allow());
        List<String> userIds = own.userIds();
        for (Preset preset : own.presets()) {
            publishing.addAll(PresetSubjects.publish(preset, userIds));
            domain.ifPresent(name -> publishing.addAll(PresetSubjects.publishInDomain(preset, userIds, name)));
            subscribing.addAll(PresetSubjects.subscribe(preset, own.has(Preset.Kind.INBOX)));
        }
        own.presets().stream()
                .filter(preset -> preset.kind() == Preset.Kind.CONSUME && !own.listsSubjects(preset.stream(), userIds))
                .forEach(preset -> publishing.add(PresetMarks.ownSubjects(preset.stream())));
        if (publishing.contains(STREAM_NAMES) && !own.asksFor(STREAM_NAMES) && !own.asksFor(STREAM_LIST)) {
            publishing.add(PresetMarks.OWN_STREAMS);
        }
        publishing.add(OWN_INFO);
        if (publishing.stream().anyMatch(ScopeTemplate::startsWithWildcard)
                && own.publish().allow().stream().noneMatch(EVERYTHING::contains)) {
            publishing.add(PresetMarks.NO_SERVICES);
        }
        if (subscribing.stream().anyMatch(ScopeTemplate::reachesInboxes) && !own.asksForAllInboxes()) {
            subscribing.add(PresetMarks.OWN_INBOXES);
        }
        return own.with(
                new PermissionSet(
                        new SubjectPermission(
                                List.copyOf(publishing), own.publish().deny()),
                        new SubjectPermission(
                                List.copyOf(subscribing), own.subscribe().deny()),
                        responses == null && own.has(Preset.Kind.RESPOND) ? ONE_RESPONSE : responses),
                List.of());
    }

    private static boolean reachesInboxes(String entry) {
        return entry.equals(PresetMarks.SHARED_INBOX) || startsWithWildcard(entry);
    }

    private static boolean startsWithWildcard(String entry) {
        return entry.startsWith(">") || entry.startsWith("*");
    }

    /** Whether the tenant wrote that users may read every inbox. A preset's wildcard does not say so. */
    private boolean asksForAllInboxes() {
        return subscribe.allow().stream().anyMatch(EVERYTHING::contains)
                || subscribe.allow().contains(PresetMarks.SHARED_INBOX)
                || subjectsOf(Preset.Kind.SUBSCRIBE).anyMatch(PresetMarks.SHARED_INBOX::equals);
    }

    /** Whether a preset reads the whole stream, or the tenant wrote that users may ask for its info. */
    private boolean listsSubjects(String stream, List<String> userIds) {
        return presets.stream().anyMatch(preset -> PresetSubjects.readsWhole(preset, userIds, stream))
                || asksFor("$JS.API.STREAM.INFO." + stream);
    }

    /** Whether the tenant wrote that users may send this request. */
    private boolean asksFor(String request) {
        return publish.allow().stream()
                .filter(entry -> entry.startsWith("$") || EVERYTHING.contains(entry))
                .anyMatch(entry -> Subjects.isSubset(request, entry));
    }

    /** Whether a private inbox is all that the users have of their own, and no subscription could bound their consumers. */
    private boolean isService() {
        return !has(Preset.Kind.SUBSCRIBE)
                && subscribe.allow().isEmpty()
                && Stream.concat(
                                presets.stream().flatMap(preset -> PresetSubjects.publish(preset, List.of()).stream()),
                                Stream.concat(publish.allow().stream(), subjectsOf(Preset.Kind.RESPOND)))
                        .flatMap(TemplateFunctions::ofUser)
                        .findAny()
                        .isEmpty();
    }

    /** The functions that give each end user its own inbox, or else its own subjects to subscribe to. */
    private List<String> userIds() {
        if (isService()) {
            return List.of();
        }
        Stream<String> subjects = has(Preset.Kind.INBOX)
                ? subjectsOf(Preset.Kind.INBOX)
                : Stream.concat(subjectsOf(Preset.Kind.SUBSCRIBE), subscribe.allow().stream());
        return subjects.flatMap(TemplateFunctions::ofUser).distinct().sorted().toList();
    }

    private Stream<String> subjectsOf(Preset.Kind kind) {
        return presets.stream()
                .filter(preset -> preset.kind() == kind)
                .flatMap(preset -> PresetSubjects.subscribe(preset, true).stream());
    }

    private boolean has(Preset.Kind kind) {
        return presets.stream().anyMatch(preset -> preset.kind() == kind);
    }

    /** Whether this template has a preset, names any subject or allows responses. */
    public boolean hasPermissions() {
        ScopeTemplate own = withDefaults();
        ScopeTemplate open = everything();
        return own.responses() != null
                || !own.presets().isEmpty()
                || !own.publish().equals(open.publish())
                || !own.subscribe().equals(open.subscribe());
    }

    /**
     * Applies an account's default permissions, which may be null. The broker reads only the template of a scoped key, so the
     * defaults are written into each template that has no permissions of its own.
     */
    public ScopeTemplate orPermissions(PermissionSet defaults) {
        if (defaults == null || hasPermissions()) {
            return this;
        }
        return with(defaults, presets);
    }

    private ScopeTemplate with(PermissionSet permissions, List<Preset> newPresets) {
        return new ScopeTemplate(
                permissions.publish(),
                permissions.subscribe(),
                permissions.responses(),
                subscriptions,
                payloadBytes,
                dataBytes,
                connectionTypes,
                sourceCidrs,
                bearer,
                newPresets,
                connections);
    }
}
