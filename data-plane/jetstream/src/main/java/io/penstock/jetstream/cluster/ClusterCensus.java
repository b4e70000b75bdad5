package io.penstock.jetstream.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.Census;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.hosting.GroupUsage;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.LoopContext;
import io.penstock.jetstream.quota.Count;
import io.penstock.jetstream.quota.Quota;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.jetstream.quota.StreamAmount;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Asks all nodes what an account uses of one limit. Owned by the loop. */
public final class ClusterCensus implements Census {
    private static final String QUESTION = "quota";

    /** A node that takes longer counts as offline. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final long CATCH_UP_NANOS = 5_000_000L;
    private static final int MAX_CATCH_UPS = 200;

    private final GroupHost host;
    private final MetaMachine machine;
    private final PeerRpc peers;
    private final GroupUsage usage;

    public ClusterCensus(GroupHost host, MetaMachine machine, PeerRpc peers, GroupUsage usage) {
        this.host = host;
        this.machine = machine;
        this.peers = peers;
        this.usage = usage;
        peers.on(QUESTION, (peer, question) -> answer(question));
    }

    @Override
    public void count(String name, LoopContext asker, QuotaKey key, boolean reclaim, Consumer<Count> result) {
        HostedAccount account = host.account(name);
        ObjectNode question = PeerRpc.question(QUESTION)
                .put("account", account.name())
                .put("resource", key.resource().name())
                .put("tier", key.tier())
                .put("reclaim", reclaim);
        List<JsonNode> answers = new ArrayList<>();
        peers.askAll(
                question,
                PATIENCE,
                (peer, answer) -> answers.add(answer),
                () -> catchUp(answers, MAX_CATCH_UPS, () -> {
                    result.accept(sum(account, key, answers));
                    host.soon();
                }));
    }

    /** A node stops holding room for a stream once its metadata has the stream, so ours must be as recent. */
    private void catchUp(List<JsonNode> answers, int attempts, Runnable then) {
        if (attempts > 0 && answers.stream().anyMatch(a -> a.path("metadata").asLong() > machine.appliedIndex())) {
            host.loop().schedule(CATCH_UP_NANOS, () -> catchUp(answers, attempts - 1, then));
        } else {
            then.run();
        }
    }

    private ObjectNode answer(ObjectNode question) {
        HostedAccount account = host.account(question.path("account").asText());
        QuotaKey key = new QuotaKey(
                QuotaKey.Resource.valueOf(question.path("resource").asText()),
                question.path("tier").asInt());
        Quota quota = account.quotas().of(key);
        if (question.path("reclaim").asBoolean()) {
            quota.reclaim();
        }
        return streamsHere(account, key)
                .put("metadata", machine.appliedIndex())
                .put("held", quota.held())
                .put("unused", quota.unused());
    }

    /** The amounts of the streams led and followed here, by generation, and the groups led here. */
    private ObjectNode streamsHere(HostedAccount account, QuotaKey key) {
        ObjectNode answer = JetStreamJson.object();
        ObjectNode led = answer.putObject("led");
        ObjectNode followed = answer.putObject("followed");
        Set<String> groups = new HashSet<>();
        machine.state().each(account.name(), stream -> groups.add(stream.group()));
        for (StreamAmount here : account.streams().amounts(key)) {
            (here.led() ? led : followed).put(Long.toString(here.generation()), here.amount());
        }
        ArrayNode names = answer.putArray("groups");
        groups.stream().filter(host.hosts().groups()::leads).forEach(names::add);
        return answer;
    }

    private Count sum(HostedAccount account, QuotaKey key, List<JsonNode> others) {
        List<JsonNode> answers = new ArrayList<>(others);
        answers.add(streamsHere(account, key));
        Set<String> ledGroups = new HashSet<>();
        long used = 0;
        long unused = 0;
        for (JsonNode answer : answers) {
            answer.path("groups").forEach(group -> ledGroups.add(group.asText()));
            used = QuotaKey.plus(used, answer.path("held").asLong());
            unused = QuotaKey.plus(unused, answer.path("unused").asLong());
        }
        Map<String, Long> amounts = new HashMap<>();
        Map<String, Long> groups = new HashMap<>();
        for (StreamAssignment stream : machine.state().streams(account.name())) {
            long amount = amount(answers, Long.toString(stream.generation()));
            amounts.put(stream.stream(), amount);
            // A stream that is being scaled needs room for either end: the move may be cancelled.
            long counted = Math.max(
                    key.count(stream.config(), amount),
                    key.count(machine.state().desired(stream), amount));
            groups.merge(stream.group(), counted, QuotaKey::plus);
        }
        for (Map.Entry<String, Long> group : groups.entrySet()) {
            long told = ledGroups.contains(group.getKey()) ? 0 : usage.lastTold(group.getKey(), account.name(), key);
            used = QuotaKey.plus(used, Math.max(group.getValue(), told));
        }
        return new Count(used, unused, amounts);
    }

    /** What the stream's leader says; without one, the most that a follower has. */
    private static long amount(List<JsonNode> answers, String generation) {
        long led = -1;
        long followed = 0;
        for (JsonNode answer : answers) {
            led = Math.max(led, answer.path("led").path(generation).asLong(-1));
            followed =
                    Math.max(followed, answer.path("followed").path(generation).asLong());
        }
        return led < 0 ? followed : led;
    }
}
