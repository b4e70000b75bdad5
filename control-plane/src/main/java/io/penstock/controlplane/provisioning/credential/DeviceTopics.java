package io.penstock.controlplane.provisioning.credential;

import io.penstock.claims.UserClaims;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.tenants.group.ScopeTemplate;
import io.penstock.controlplane.tenants.group.ScopeTemplate.SubjectPermission;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttTopics;
import io.penstock.protocol.mqtt.TopicFilter;
import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The topic filters of a device. Each is a tag of its user, which the group's template turns into permissions, so the
 * account's claims do not grow with its devices. Pure.
 */
record DeviceTopics(List<String> publish, List<String> subscribe) {

    /** Of each list. Together they are as many as a user's tags. */
    static final int MAX_FILTERS = 32;

    /** What fits into a tag after its key. */
    static final int MAX_SUBJECT_CHARS = 230;

    private static final String PUBLISH = UserClaims.MQTT_TAG_PREFIX + "pub";
    private static final String SUBSCRIBE = UserClaims.MQTT_TAG_PREFIX + "sub";

    /** Ends the key for a filter such as {@code a/#}, which allows both {@code a} and {@code a.>}. */
    private static final String TREE = "-tree";

    /** Unlike MQTT's wildcards, those of a permission match a leading {@code $}. */
    private static final List<String> SYSTEM_SUBJECTS =
            List.of("$JS.>", "$JSC.>", "$KV.>", "$O.>", "$SYS.>", "$SRV.>", "$MQTT.>", "$SHARE.>", "$PENSTOCK.>");

    static final ScopeTemplate TEMPLATE = new ScopeTemplate(
            permission(PUBLISH),
            permission(SUBSCRIBE),
            ScopeTemplate.ONE_RESPONSE,
            null,
            null,
            null,
            List.of("MQTT", "MQTT_WS"),
            null,
            true,
            null,
            ScopeTemplate.DEFAULT_CONNECTIONS);

    /** Trims the filters and drops repeats, or fails with 422. A list may be null. */
    static DeviceTopics checked(List<String> publish, List<String> subscribe) {
        DeviceTopics topics = new DeviceTopics(checkedList("publish", publish), checkedList("subscribe", subscribe));
        if (topics.publish.isEmpty() && topics.subscribe.isEmpty()) {
            throw invalid("publish", "give at least one topic in publish or subscribe");
        }
        return topics;
    }

    static DeviceTopics ofTags(List<String> tags) {
        return new DeviceTopics(filters(PUBLISH, tags), filters(SUBSCRIBE, tags));
    }

    List<String> tags() {
        return Stream.concat(
                        publish.stream().map(filter -> tag(PUBLISH, filter)),
                        subscribe.stream().map(filter -> tag(SUBSCRIBE, filter)))
                .toList();
    }

    static boolean readsTags(ScopeTemplate template) {
        return template.withDefaults()
                .publish()
                .allow()
                .containsAll(TEMPLATE.publish().allow());
    }

    /** Whether a new device can use this template. Denies and limits that the tenant has added are fine. */
    static boolean grantsOnlyTags(ScopeTemplate template) {
        ScopeTemplate whole = template.compiled();
        return whole.bearer()
                && whole.publish().allow().equals(TEMPLATE.publish().allow())
                && whole.subscribe().allow().equals(TEMPLATE.subscribe().allow());
    }

    private static SubjectPermission permission(String key) {
        String tree = "{{tag(" + key + TREE + ")}}";
        return new SubjectPermission(List.of("{{tag(" + key + ")}}", tree, tree + ".>"), SYSTEM_SUBJECTS);
    }

    private static List<String> checkedList(String field, List<String> given) {
        List<String> typed = given == null ? List.of() : given;
        if (typed.size() > MAX_FILTERS) {
            throw invalid(field, "at most " + MAX_FILTERS + " topics; use the wildcards + and #");
        }
        return IntStream.range(0, typed.size())
                .mapToObj(i -> checkedFilter(field + "[" + i + "]", typed.get(i)))
                .distinct()
                .toList();
    }

    private static String checkedFilter(String field, String typed) {
        String filter =
                typed == null ? "" : typed.replaceAll("(?U)^[\\s\\uFEFF]+", "").strip();
        if (filter.startsWith("$share/")) {
            throw invalid(field, "leave out $share/<group>/; a filter also allows shared subscriptions to it");
        }
        if (filter.startsWith("$")) {
            throw invalid(field, "a device's topic cannot begin with $");
        }
        if (filter.contains(",") || !Names.isWellFormed(filter)) {
            throw invalid(field, "a device's topic must be Unicode text without commas; give each topic separately");
        }
        try {
            if (subject(filter).length() > MAX_SUBJECT_CHARS) {
                throw invalid(
                        field,
                        "at most " + MAX_SUBJECT_CHARS + " characters, where a dot counts as two and a space as four");
            }
        } catch (InvalidTopicException malformed) {
            throw invalid(field, malformed.getMessage());
        }
        return filter;
    }

    private static String tag(String key, String filter) {
        return key + (filter.endsWith("/#") ? TREE : "") + ":" + subject(filter);
    }

    /** The filter's subject, without a closing {@code .>}. */
    private static String subject(String filter) {
        return Subjects.toUtf8(TopicFilter.parse(filter).patterns().getLast());
    }

    private static List<String> filters(String key, List<String> tags) {
        return tags.stream()
                .filter(tag -> tag.startsWith(key + ":") || tag.startsWith(key + TREE + ":"))
                .map(tag -> filter(tag.substring(tag.indexOf(':') + 1)) + (tag.startsWith(key + TREE) ? "/#" : ""))
                .toList();
    }

    private static String filter(String subject) {
        return Stream.of(subject.split("\\.", -1))
                .map(token -> switch (token) {
                    case "*" -> "+";
                    case ">" -> "#";
                    default -> MqttTopics.toTopic(Subjects.fromUtf8(token));
                })
                .collect(Collectors.joining("/"));
    }

    private static ProblemException invalid(String field, String reason) {
        return ProblemException.invalid(field, "topic", reason);
    }
}
