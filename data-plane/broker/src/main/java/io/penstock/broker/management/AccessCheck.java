package io.penstock.broker.management;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Management;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.leaf.LinkRules;
import io.penstock.broker.permission.Permissions;
import io.penstock.broker.permission.SubjectPermission;
import io.penstock.broker.permission.SystemDenials;
import io.penstock.protocol.SubjectMappings;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.MqttTopics;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Says whether a client may publish or subscribe, and which rule decides. The verdict comes from the {@link Permissions}
 * that connections are held to. Pure; subjects are wire bytes.
 */
final class AccessCheck {
    private static final List<String> RESERVED = List.of("_GR_.", "$NRG.", Management.INBOX_PREFIX);
    private static final String RESERVED_QUEUE = "_sys_";
    private static final int MAX_WITHHELD = 50;
    private static final int MAX_WEIGHT = 100;

    private final UserRules.Result.Granted rules;
    private final Restriction restriction;

    /** Why the answer is what it is. */
    enum Reason {
        ALLOW_RULE,
        NO_ALLOW_LIST,
        DENY_RULE,
        NOT_IN_ALLOW_LIST,
        OTHER_QUEUE,
        OTHER_INBOXES,
        RESERVED,
        RESTRICTED,
        LOGIN_REFUSED
    }

    AccessCheck(UserRules.Result.Granted rules, Restriction restriction) {
        this.rules = rules;
        this.restriction = restriction;
    }

    static ObjectNode verdict(Reason reason) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("allowed", reason == Reason.ALLOW_RULE || reason == Reason.NO_ALLOW_LIST)
                .put("reason", reason.name().toLowerCase(Locale.ROOT));
    }

    private static ObjectNode verdict(Reason reason, String entry, String written) {
        return verdict(reason).put("rule", Subjects.toUtf8(entry)).put("template", written);
    }

    /**
     * Permissions judge the subject after the account's mappings. Of several destinations a refused one is reported.
     *
     * @param domain this server's JetStream domain, or null
     */
    ObjectNode publish(String subject, SubjectMappings mappings, String domain) {
        Set<String> destinations = new LinkedHashSet<>();
        for (int draw = 0; draw < MAX_WEIGHT; draw++) {
            int fixed = draw;
            Optional.ofNullable(mappings.map(subject, bound -> fixed % bound)).ifPresent(destinations::add);
        }
        if (destinations.isEmpty()) {
            destinations.add(subject);
        }
        List<ObjectNode> verdicts = destinations.stream()
                .map(to -> to.equals(subject)
                        ? publishTo(to, domain)
                        : publishTo(to, domain).put("mapped_to", Subjects.toUtf8(to)))
                .toList();
        return verdicts.stream()
                .filter(verdict -> !verdict.path("allowed").asBoolean())
                .findFirst()
                .orElse(verdicts.getFirst());
    }

    private ObjectNode publishTo(String subject, String domain) {
        if (rules.permissions().answersCallouts() && subject.startsWith(SystemDenials.CALLOUT_INBOX_PREFIX)) {
            return verdict(Reason.NO_ALLOW_LIST);
        }
        if (RESERVED.stream().anyMatch(subject::startsWith)) {
            return verdict(Reason.RESERVED);
        }
        boolean api = subject.startsWith("$JS.") || subject.startsWith("$SYS.REQ.");
        if (restriction.stopsAll() || (restriction.stopsPublishing() && !api)) {
            return verdict(Reason.RESTRICTED).put("detail", restriction.describe());
        }
        Permissions permissions = rules.permissions();
        String acted = subject.startsWith(MqttTopics.SEND_PREFIX)
                ? subject.substring(MqttTopics.SEND_PREFIX.length())
                : domain == null ? subject : LinkRules.withoutDomain(subject, domain);
        Optional<String> denial = first(
                permissions.publish().deny(),
                entry -> Subjects.isSubset(subject, entry) || Subjects.isSubset(acted, entry));
        if (denial.isPresent() || !permissions.canPublish(subject)) {
            return denied(denial, rules.publish()).put("replies_allowed", permissions.responses() != null);
        }
        return allowed(
                first(permissions.publishRights().entriesFor(subject), entry -> Subjects.isSubset(subject, entry)),
                rules.publish());
    }

    /** @param queue null for a plain subscription */
    ObjectNode subscribe(String pattern, String queue) {
        if (restriction.stopsAll()) {
            return verdict(Reason.RESTRICTED).put("detail", restriction.describe());
        }
        if (RESERVED_QUEUE.equals(queue)) {
            return verdict(Reason.RESERVED);
        }
        SubjectPermission lists = rules.permissions().subscribe();
        Predicate<String> allows = entry -> only(List.of(entry), List.of()).canSubscribe(pattern, queue);
        if (rules.permissions().canSubscribe(pattern, queue)) {
            // An entry that names a queue takes precedence over a plain one.
            Optional<String> entry =
                    first(lists.allow(), allows.and(AccessCheck::namesQueue)).or(() -> first(lists.allow(), allows));
            ObjectNode verdict = allowed(entry, rules.subscribe());
            ArrayNode withheld = verdict.putArray("withheld");
            lists.deny().stream()
                    .filter(_ -> rules.permissions().denyFilter(pattern, queue) != null)
                    .filter(deny -> only(List.of(), List.of(deny)).denyFilter(pattern, queue) != null)
                    .limit(MAX_WITHHELD)
                    .forEach(deny -> withheld.add(Subjects.toUtf8(deny)));
            return verdict;
        }
        Optional<String> denial =
                first(lists.deny(), entry -> !only(List.of(), List.of(entry)).canSubscribe(pattern, queue));
        Optional<String> otherQueue = first(
                lists.allow(),
                entry -> namesQueue(entry)
                        && Subjects.isSubset(pattern, entry.strip().split("\\s+", 2)[0]));
        if (denial.isEmpty()
                && rules.permissions().isForeignInbox(pattern, pattern, queue)
                && first(lists.allow(), allows).isPresent()) {
            return verdict(Reason.OTHER_INBOXES);
        }
        if (denial.isEmpty() && otherQueue.isPresent()) {
            return verdict(
                    Reason.OTHER_QUEUE,
                    otherQueue.get(),
                    rules.subscribe().allow().get(otherQueue.get()));
        }
        return denied(denial, rules.subscribe());
    }

    /** A denial without a source is the broker's own, or closes an allow list whose entries all came out empty. */
    private static ObjectNode denied(Optional<String> denial, UserRules.Sources sources) {
        boolean reserved = denial.filter(entry -> entry.startsWith("$SYS.")).isPresent();
        return denial.filter(sources.deny()::containsKey)
                .map(entry -> verdict(Reason.DENY_RULE, entry, sources.deny().get(entry)))
                .orElseGet(() -> verdict(reserved ? Reason.RESERVED : Reason.NOT_IN_ALLOW_LIST));
    }

    private static ObjectNode allowed(Optional<String> allowance, UserRules.Sources sources) {
        return allowance
                .map(entry -> verdict(Reason.ALLOW_RULE, entry, sources.allow().get(entry)))
                .orElseGet(() -> verdict(Reason.NO_ALLOW_LIST));
    }

    private static boolean namesQueue(String entry) {
        return entry.strip().chars().anyMatch(c -> c == ' ' || c == '\t');
    }

    private static Permissions only(List<String> allow, List<String> deny) {
        return new Permissions(SubjectPermission.ALL, new SubjectPermission(allow, deny), null);
    }

    private static Optional<String> first(List<String> entries, Predicate<String> test) {
        return entries.stream().filter(test).findFirst();
    }
}
