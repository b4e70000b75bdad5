package io.penstock.chaos.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.chaos.check.TermCheck;
import io.penstock.chaos.check.TermCheck.Claim;
import io.penstock.chaos.check.Violations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;

/** Terms and their leaders, as the nodes tell them in {@code /raftz} and in their logs. */
public final class Terms implements AutoCloseable {
    private static final long PAUSE_NANOS = 500_000_000L;

    private final ChaosCluster cluster;
    private final Set<Claim> claims = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Watches from now on; a thread for each node, as one that stands still keeps its asker waiting. */
    public Terms(ChaosCluster cluster) {
        this.cluster = cluster;
        for (ChaosNode node : cluster.nodes()) {
            Thread.ofPlatform().daemon().name("terms-" + node.name()).start(() -> watch(node));
        }
    }

    private void watch(ChaosNode node) {
        while (!closed) {
            groups(node).forEach((group, log) -> {
                if (log.path("state").asText().equals("LEADER")) {
                    claims.add(new Claim(group, log.path("term").asLong(), node.name()));
                }
            });
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static Map<String, JsonNode> groups(ChaosNode node) {
        Map<String, JsonNode> groups = new HashMap<>();
        for (JsonNode account : Api.parse(node.get("/raftz"))) {
            account.properties().forEach(group -> groups.put(group.getKey(), group.getValue()));
        }
        return groups;
    }

    /** The newest term of each group that a node tells now. */
    public static Map<String, Long> newest(ChaosCluster cluster) {
        Map<String, Long> terms = new HashMap<>();
        for (ChaosNode node : cluster.nodes()) {
            groups(node)
                    .forEach((group, log) -> terms.merge(group, log.path("term").asLong(), Math::max));
        }
        return terms;
    }

    public void check(Violations violations) throws IOException {
        List<Claim> logged = new ArrayList<>();
        for (ChaosNode node : cluster.nodes()) {
            logged.addAll(TermCheck.claims(node.name(), Files.readString(node.log(), StandardCharsets.ISO_8859_1)));
        }
        if (claims.isEmpty() || logged.isEmpty()) {
            violations.add("rig", "no leader was found in " + (claims.isEmpty() ? "/raftz" : "the logs of the nodes"));
        }
        claims.addAll(logged);
        TermCheck.check(claims, violations);
    }

    @Override
    public void close() {
        closed = true;
    }
}
