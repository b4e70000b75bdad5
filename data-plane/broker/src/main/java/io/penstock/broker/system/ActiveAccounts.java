package io.penstock.broker.system;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.metering.MeterReading;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Tells account-service which accounts had traffic on this node, or gained or lost a connection, in the last {@code within_ms}.
 * A change is dated by the first question that sees it. Owned by the thread of the system services.
 */
final class ActiveAccounts {
    static final String SUBJECT = "$SYS.REQ.ACCOUNTS.ACTIVE";

    private record Seen(long messages, int connections, long changedMillis) {}

    private final Broker broker;
    private final ReplySender replies;
    private final InstantSource clock;
    /** Has no entry for an account that never had a client here. */
    private Map<String, Seen> seen = Map.of();

    ActiveAccounts(Broker broker, ReplySender replies, InstantSource clock) {
        this.broker = broker;
        this.replies = replies;
        this.clock = clock;
    }

    void answer(Question question) throws SystemRequestException {
        ObjectNode options = Objects.requireNonNullElseGet(Json.parse(question.body()), Json::object);
        if (!ServerFilter.accepts(options, broker)) {
            return;
        }
        long now = clock.millis();
        long since = now - options.path("within_ms").asLong();
        Map<String, Seen> next = new HashMap<>();
        ArrayNode active = Json.array();
        for (Account account : broker.accounts().accounts()) {
            MeterReading reading = account.metered();
            if (account.isSystem() || reading.equals(MeterReading.ZERO)) {
                continue;
            }
            long messages = reading.inMessages() + reading.outMessages();
            Seen last = seen.get(account.name());
            if (last == null || last.messages() != messages || last.connections() != reading.connections()) {
                last = new Seen(messages, reading.connections(), now);
            }
            next.put(account.name(), last);
            if (last.changedMillis() >= since) {
                active.add(account.name());
            }
        }
        seen = next;
        replies.data(question, active);
    }
}
