package io.penstock.broker.system;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.Broker;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.userbound.RollCall;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Exchanges the counts and roll calls of bounded users with the other nodes. A node tells a count when it changes, at a roll
 * call, and to each node that comes. A node of an earlier release does not subscribe, so it gets nothing. Safe from any thread.
 */
final class ClusterUsers implements BrokerEvents {
    static final String SUBJECT = "$SYS.CLUSTER.USER.CONNS";

    private static final long GATHER_MILLIS = 10;
    private static final int USERS_PER_MESSAGE = 500;
    private static final byte[] NO_HEADERS = {};

    private final Broker broker;
    private final ScheduledExecutorService timer;

    /** The users whose counts are to be told. Guarded by this object's monitor. */
    private Map<Account, Set<String>> changed = new HashMap<>();

    ClusterUsers(Broker broker, ScheduledExecutorService timer) {
        this.broker = broker;
        this.timer = timer;
    }

    @Override
    public synchronized void userConnectionsChanged(Account account, String user) {
        if (changed.isEmpty()) {
            try {
                var _ = timer.schedule(this::tellChanged, GATHER_MILLIS, TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException _) {
                // The server stops, and the other nodes forget its counts.
                return;
            }
        }
        changed.computeIfAbsent(account, _ -> new HashSet<>()).add(user);
    }

    private void tellChanged() {
        Map<Account, Set<String>> taken;
        synchronized (this) {
            taken = changed;
            changed = new HashMap<>();
        }
        taken.forEach((account, users) -> tell(account, List.copyOf(users)));
    }

    /** Call on the timer's thread, so that no count overtakes a later one. */
    void tellAll() {
        for (Account account : broker.accounts().accounts()) {
            tell(account, account.userConnections().usersHere());
        }
    }

    private void tell(Account account, List<String> users) {
        for (int from = 0; from < users.size(); from += USERS_PER_MESSAGE) {
            ObjectNode message = about(account);
            ObjectNode counts = message.putObject("users");
            users.subList(from, Math.min(users.size(), from + USERS_PER_MESSAGE))
                    .forEach(user -> counts.put(user, account.userConnections().countHere(user)));
            publish(message);
        }
    }

    @Override
    public void rollCalled(Account account, RollCall call) {
        ObjectNode message = about(account);
        message.putObject("roll_call")
                .put("step", call.step().name())
                .put("user", call.user())
                .put("session", call.session());
        publish(message);
    }

    private ObjectNode about(Account account) {
        ObjectNode message = Json.object().put("acc", account.name());
        message.putObject("server")
                .put("name", broker.identity().name())
                .put("id", broker.identity().id());
        return message;
    }

    private void publish(ObjectNode message) {
        ReplySender.publish(broker.accounts().system(), Authority.DATA, SUBJECT, null, NO_HEADERS, Json.bytes(message));
    }

    /** Takes a message of another node of the cluster. */
    void read(String node, Account account, ObjectNode message) {
        for (Map.Entry<String, JsonNode> count : message.path("users").properties()) {
            account.userConnections()
                    .setRemote(node, count.getKey(), count.getValue().asInt());
        }
        JsonNode call = message.path("roll_call");
        for (RollCall.Step step : RollCall.Step.values()) {
            if (step.name().equals(call.path("step").asText())) {
                RollCall asked = new RollCall(
                        step, call.path("user").asText(), call.path("session").asText());
                account.userConnections().answer(asked, System.nanoTime());
            }
        }
    }
}
