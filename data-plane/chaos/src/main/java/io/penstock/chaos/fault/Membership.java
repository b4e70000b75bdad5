package io.penstock.chaos.fault;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.host.Folders;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/** F14. A change counts when the cluster shows that it is done, not when the request is accepted. */
final class Membership implements Fault.Action {
    private static final Duration ANSWER = Duration.ofSeconds(3);

    /** Several looks: one gets lost as the leader changes, and a second step-down could undo the first. */
    private static final Duration ASK_AGAIN = Duration.ofSeconds(4);

    private static final Duration DONE = Duration.ofMinutes(1);

    private int struck;

    @Override
    public int strike(Scene scene) throws IOException {
        List<Change> changes = List.of(this::replaceNode, this::stepDown, this::rescale, this::stepDown);
        // A short run has time for two or three.
        for (int round = scene.random().nextInt(changes.size()); !scene.over(); round++) {
            changes.get(round % changes.size()).make(scene);
            scene.pause(Duration.ofSeconds(1), Duration.ofSeconds(3));
        }
        return struck;
    }

    private interface Change {
        void make(Scene scene) throws IOException;
    }

    private void replaceNode(Scene scene) throws IOException {
        ChaosNode node = scene.leaderOrAny();
        int size = scene.cluster().nodes().size();
        try (Client operator = scene.cluster().connect("sys")) {
            change(
                    node.name() + " is removed",
                    () -> Api.ask(operator.nats(), "SERVER.REMOVE", peer(node.name()), ANSWER),
                    () -> {
                        List<String> holders = holders(scene);
                        return holders.size() == size - 1
                                && !holders.contains(node.name())
                                && node.get("/healthz").contains("removed");
                    });
        }
        scene.pause(Duration.ofMillis(500), Duration.ofSeconds(3));
        node.kill();
        Folders.remove(node.store());
        change(
                node.name() + " is back with an empty store",
                node::start,
                () -> holders(scene).size() == size
                        && scene.cluster().nodes().stream().allMatch(ChaosNode::healthy));
    }

    private void stepDown(Scene scene) {
        String leader = leader(scene);
        change(leader + " has stepped down", () -> ask(scene, "LEADER.STEPDOWN", ""), () -> {
            String now = Leaders.of(scene.client(), scene.stream());
            return !now.isEmpty() && !now.equals(leader);
        });
    }

    /** With three replicas on three nodes there is nowhere to go for one that is removed; with one there is. */
    private void rescale(Scene scene) {
        scale(scene, 1);
        scene.pause(Duration.ofMillis(500), Duration.ofSeconds(2));
        String holder = leader(scene);
        change("the only replica has left " + holder, () -> ask(scene, "PEER.REMOVE", peer(holder)), () -> {
            List<String> holders = holders(scene);
            return holders.size() == 1 && !holders.contains(holder);
        });
        scene.pause(Duration.ofMillis(500), Duration.ofSeconds(2));
        scale(scene, scene.cluster().nodes().size());
    }

    private void scale(Scene scene, int replicas) {
        Runnable update = () -> {
            if (ask(scene, "INFO", "").path("config") instanceof ObjectNode config
                    && config.path("num_replicas").asInt() != replicas) {
                ask(scene, "UPDATE", config.put("num_replicas", replicas).toString());
            }
        };
        change(
                "the stream is scaled to " + replicas,
                update,
                () -> holders(scene).size() == replicas);
    }

    /** Asks until it is done: a request may be lost, or refused for the moment. */
    private void change(String what, Runnable request, BooleanSupplier isDone) {
        Duration took = ChaosCluster.await(DONE, () -> {
            request.run();
            return ChaosCluster.await(ASK_AGAIN, isDone) != null;
        });
        if (took == null) {
            throw new IllegalStateException("not within " + DONE.toSeconds() + " s: " + what);
        }
        System.err.printf("  %s after %d ms%n", what, took.toMillis());
        struck++;
    }

    private static String leader(Scene scene) {
        AtomicReference<String> leader = new AtomicReference<>("");
        ChaosCluster.await(DONE, () -> {
            leader.set(Leaders.of(scene.client(), scene.stream()));
            return !leader.get().isEmpty();
        });
        if (leader.get().isEmpty()) {
            throw new IllegalStateException(scene.stream() + " has no leader");
        }
        return leader.get();
    }

    private static List<String> holders(Scene scene) {
        return Leaders.settled(Leaders.info(scene.client(), scene.stream()));
    }

    private static JsonNode ask(Scene scene, String verb, String body) {
        return Api.ask(scene.client(), "STREAM." + verb + "." + scene.stream(), body, ANSWER);
    }

    private static String peer(String node) {
        return "{\"peer\":\"" + node + "\"}";
    }
}
