package io.penstock.broker.management;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.LoginMethod;
import io.penstock.broker.management.EventLog.Kind;
import io.penstock.broker.ratelimit.RateLimit;
import io.penstock.broker.transport.ErrorText;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Keeps the disconnects and refusals of managed accounts on this node. Safe from any thread. */
final class RecentEvents implements BrokerEvents {
    /** For all accounts together; those that have events share it equally. An entry takes about 500 bytes. */
    static final int MAX_ENTRIES = 16_384;

    static final Duration KEPT = Duration.ofHours(24);

    private final String prefix;
    private final Predicate<Account> managed;
    private final Function<Account, List<String>> targets;
    private final InstantSource clock;
    private final Map<String, EventLog> logs = new ConcurrentHashMap<>();
    private final AtomicLong sequence = new AtomicLong();

    /**
     * @param prefix what the ids of this node's connections begin with
     * @param targets gives the other accounts in which an account's callout may place users
     */
    RecentEvents(
            String prefix, Predicate<Account> managed, Function<Account, List<String>> targets, InstantSource clock) {
        this.prefix = prefix;
        this.managed = managed;
        this.targets = targets;
        this.clock = clock;
    }

    @Override
    public void disconnected(Connection connection, ClosedReason reason) {
        Kind kind = connection.kind() == ConnectionKind.LEAF ? Kind.LEAF_DISCONNECT : kindOf(reason);
        add(connection.account(), connection, kind, reason.text());
    }

    private static Kind kindOf(ClosedReason reason) {
        return switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE, SLOW_CONSUMER_NODE_MEMORY ->
                Kind.SLOW_CONSUMER;
            case MAX_CONNECTIONS_EXCEEDED,
                    MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                    MAX_USER_CONNECTIONS_EXCEEDED,
                    MAX_PAYLOAD_EXCEEDED,
                    MAX_CONTROL_LINE_EXCEEDED,
                    MAX_SUBSCRIPTIONS_EXCEEDED,
                    SUBSCRIPTION_MEMORY_EXCEEDED,
                    INPUT_MEMORY_EXCEEDED -> Kind.LIMIT;
            default -> Kind.DISCONNECT;
        };
    }

    @Override
    public void authenticationFailed(Connection connection, AuthResult.Rejected rejected) {
        Account home = rejected.callout();
        boolean byCallout = home != null && managed.test(home);
        if (rejected.known().isEmpty() && byCallout) {
            // Nobody knows yet which target the client wanted.
            EventLog.Event event = event(
                    connection,
                    Kind.ANONYMOUS_LOGIN,
                    rejected.detail(),
                    "",
                    "",
                    new Admission(LoginMethod.CALLOUT, ""));
            store(home.name(), connection, event);
            targets.apply(home).forEach(target -> store(target, connection, event));
        }
        for (AuthResult.KnownUser user : rejected.known()) {
            if (!managed.test(user.account())) {
                continue;
            }
            EventLog.Event event = refusedLogin(user, connection, rejected.detail());
            store(user.account().name(), connection, event);
            if (byCallout && !home.equals(user.account())) {
                store(home.name(), connection, event);
            }
        }
    }

    private EventLog.Event refusedLogin(AuthResult.KnownUser user, Connection connection, String detail) {
        Admission admission = new Admission(user.method(), user.issuer());
        if (user.key().isEmpty()) {
            // The client may belong to somebody else, so its name and address are left out.
            return new EventLog.Event(
                    Kind.ANONYMOUS_LOGIN, detail, Texts.kind(connection.type()), "", "", "", "", "", admission);
        }
        String name = Texts.name(user.name());
        return event(
                connection,
                Kind.LOGIN,
                name.isEmpty() ? detail : detail.replace(user.key(), name),
                user.key(),
                name,
                admission);
    }

    @Override
    public void refused(Account account, Connection connection, String error) {
        if (error.regionMatches(true, 0, "maximum", 0, "maximum".length())
                || error.contains(ErrorText.PAYLOAD)
                || error.startsWith(ClosedReason.MQTT_LIMIT_EXCEEDED.text())) {
            add(account, connection, Kind.LIMIT, error);
        } else if (error.startsWith(ErrorText.MESSAGE_REFUSED)) {
            add(account, connection, Kind.MESSAGE, error);
        } else if (error.startsWith(ClosedReason.MQTT_STORAGE_UNAVAILABLE.text())
                || error.startsWith(ClosedReason.KICKED.text())) {
            add(account, connection, Kind.DISCONNECT, error);
        } else {
            add(account, connection, connection.account() == null ? Kind.LOGIN : Kind.PERMISSION, error);
        }
    }

    @Override
    public void rateLimited(Account account, Connection connection, RateLimit limit) {
        add(account, connection, Kind.LIMIT, "Rate limited: the " + limit.describe());
    }

    private void add(Account account, Connection connection, Kind kind, String reason) {
        if (account != null && managed.test(account) && !connection.identity().management()) {
            String name = Texts.name(connection.identity().nameTag());
            store(
                    account.name(),
                    connection,
                    event(
                            connection,
                            kind,
                            reason,
                            OpenConnections.userKey(connection),
                            name,
                            Admission.of(connection.identity())));
        }
    }

    private EventLog.Event event(
            Connection connection, Kind kind, String reason, String userKey, String userName, Admission admission) {
        return new EventLog.Event(
                kind,
                Texts.cut(reason, Texts.MAX_SUBJECT_CHARS),
                Texts.kind(connection.type()),
                userKey,
                userName,
                Texts.name(connection.request().name()),
                connection.info().remoteHost(),
                kind == Kind.LEAF_DISCONNECT ? prefix + connection.id() : "",
                admission);
    }

    private void store(String account, Connection connection, EventLog.Event event) {
        String id = prefix + connection.id();
        EventLog.Occurrence now =
                new EventLog.Occurrence(sequence.incrementAndGet(), clock.instant(), id, connection.started());
        logs.compute(account, (_, known) -> {
            EventLog log = known == null ? new EventLog() : known;
            log.add(event, now, share());
            return log;
        });
    }

    private int share() {
        return Math.max(1, MAX_ENTRIES / Math.max(1, logs.size()));
    }

    /** Forgets old events, and brings each account down to its share. */
    void trim() {
        Instant oldest = clock.instant().minus(KEPT);
        for (String account : logs.keySet()) {
            logs.computeIfPresent(account, (_, log) -> {
                log.trim(oldest, share());
                return log.size() == 0 ? null : log;
            });
        }
    }

    ObjectNode list(String account, JsonNode question) {
        EventLog log = logs.get(account);
        Set<String> kinds = Set.copyOf(Texts.all(question.path("kinds")));
        Set<String> users = Set.copyOf(Texts.all(question.path("users")));
        String text = Texts.lower(question.path("text").textValue());
        List<EventLog.Entry> matches = (log == null ? List.<EventLog.Entry>of() : log.entries())
                .stream()
                        .filter(entry -> kinds.isEmpty()
                                || kinds.contains(entry.event().kind().type()))
                        .filter(entry -> !question.has("users")
                                || users.contains(entry.event().userKey()))
                        .filter(entry -> !question.hasNonNull("kind")
                                || question.get("kind")
                                        .asText()
                                        .equals(entry.event().connectionKind()))
                        .filter(entry -> entry.event().admission().matches(question))
                        .filter(entry -> mentions(entry.event(), text))
                        .toList();
        return Window.of(question).page(matches, this::key, this::row);
    }

    private static boolean mentions(EventLog.Event event, String text) {
        return Stream.of(event.reason(), event.userName(), event.name(), event.ip())
                .anyMatch(word -> Texts.lower(word).contains(text));
    }

    private String key(EventLog.Entry entry) {
        return Texts.sortable(entry.last().time().toEpochMilli()) + " " + prefix
                + Texts.sortable(entry.last().sequence());
    }

    private ObjectNode row(EventLog.Entry entry) {
        EventLog.Event event = entry.event();
        return event.admission()
                .addTo(JsonNodeFactory.instance.objectNode())
                .put("id", prefix + entry.last().sequence())
                .put("type", event.kind().type())
                .put("reason", event.reason())
                .put("kind", event.connectionKind())
                .put("user_key", event.userKey())
                .put("user_name", event.userName())
                .put("name", event.name())
                .put("ip", event.ip())
                .put("count", entry.count())
                .put("first_at", entry.first().toString())
                .put("last_at", entry.last().time().toString())
                .put("connection_id", entry.last().connection())
                .put("connected_at", entry.last().connectedAt().toString());
    }
}
