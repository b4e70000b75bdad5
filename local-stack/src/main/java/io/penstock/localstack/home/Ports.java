package io.penstock.localstack.home;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;

/**
 * TCP ports of the stack, all on loopback.
 *
 * @param console control plane: console and REST API
 * @param mail web page of the mail sink
 * @param smtp where the services send mail
 * @param postgres the database
 * @param keycloak identity provider
 * @param keycloakHealth its health endpoint
 * @param accountService internal REST of the account-service
 * @param billing internal REST of billing
 * @param connectors health and metrics of each region's connector worker
 * @param nodes those of the broker nodes, in the order of their names
 * @param regions how many regions share the nodes evenly, in that order
 */
public record Ports(
        int console,
        int mail,
        int smtp,
        int postgres,
        int keycloak,
        int keycloakHealth,
        int accountService,
        int billing,
        List<Integer> connectors,
        List<NodePorts> nodes,
        int regions) {
    /** How many nodes a stack has unless somebody says otherwise: one a zone. */
    public static final int DEFAULT_NODES = 3;

    private static final int DEFAULT_ACCOUNT_SERVICE = 8090;
    private static final int DEFAULT_BILLING = 8091;
    private static final int DEFAULT_CONNECTORS = 8092;
    private static final int DEFAULT_LEAF = 7422;
    private static final int DEFAULT_MQTT = 1883;
    private static final int FIRST_RANDOM = 20_000;
    private static final int LAST_RANDOM = 31_999;
    private static final int OTHERS = 8;
    private static final int PER_NODE = 8;

    public Ports {
        connectors = connectors == null ? List.of() : List.copyOf(connectors);
        nodes = nodes == null ? defaultNodes(DEFAULT_NODES, 1) : List.copyOf(nodes);
        regions = Math.max(1, regions);
    }

    /**
     * The ports a person expects: 4222 and on for clients, 7422 and on for leaf nodes, 8222 and on for monitoring, 8080 for
     * the console. MQTT gets 1883 and on only where they are free, because an installed Mosquitto often holds one.
     *
     * @param nodes in each region
     */
    public static Ports defaults(int nodes, int regions) {
        return new Ports(
                8080,
                8025,
                1025,
                5442,
                8180,
                9180,
                DEFAULT_ACCOUNT_SERVICE,
                DEFAULT_BILLING,
                IntStream.range(DEFAULT_CONNECTORS, DEFAULT_CONNECTORS + regions)
                        .boxed()
                        .toList(),
                defaultNodes(nodes, regions),
                regions);
    }

    private static List<NodePorts> defaultNodes(int nodes, int regions) {
        Set<Integer> taken = new HashSet<>();
        return IntStream.range(0, nodes * regions)
                .mapToObj(i -> new NodePorts(
                        4222 + i,
                        9222 + i,
                        8222 + i,
                        6222 + i,
                        6322 + i,
                        DEFAULT_LEAF + i,
                        regions > 1 ? 7222 + i : 0,
                        choose(DEFAULT_MQTT + i, taken)))
                .toList();
    }

    /**
     * Ports that are free now, for tests that run beside another stack. They lie below those that systems give to outgoing
     * connections, so that a part that is down for a while finds its own free when it comes back.
     *
     * @param nodes in each region
     */
    public static Ports random(int nodes, int regions) {
        int[] port = free(OTHERS + regions + PER_NODE * nodes * regions);
        List<Integer> ofWorkers =
                IntStream.of(port).skip(OTHERS).limit(regions).boxed().toList();
        List<NodePorts> ofNodes = new ArrayList<>();
        for (int i = OTHERS + regions; i < port.length; i += PER_NODE) {
            int gateway = regions > 1 ? port[i + 6] : 0;
            ofNodes.add(new NodePorts(
                    port[i], port[i + 1], port[i + 2], port[i + 3], port[i + 4], port[i + 5], gateway, port[i + 7]));
        }
        return new Ports(
                port[0], port[1], port[2], port[3], port[4], port[5], port[6], port[7], ofWorkers, ofNodes, regions);
    }

    private static int[] free(int count) {
        int[] port = new int[count];
        int candidate = ThreadLocalRandom.current().nextInt(FIRST_RANDOM, LAST_RANDOM);
        int looked = 0;
        for (int i = 0; i < port.length; candidate = candidate == LAST_RANDOM ? FIRST_RANDOM : candidate + 1) {
            if (isFree(candidate)) {
                port[i++] = candidate;
            } else if (++looked > LAST_RANDOM - FIRST_RANDOM) {
                throw new StackException(
                        "there are no " + port.length + " free ports between " + FIRST_RANDOM + " and " + LAST_RANDOM);
            }
        }
        return port;
    }

    /** The usual port if it is free and not taken, else any such one; adds it to {@code taken}. */
    public static int choose(int usual, Set<Integer> taken) {
        return isFree(usual) && taken.add(usual) ? usual : chooseAny(taken);
    }

    public static int chooseAny(Set<Integer> taken) {
        int chosen = free(1)[0];
        while (!taken.add(chosen)) {
            chosen = free(1)[0];
        }
        return chosen;
    }

    public int nodesPerRegion() {
        return nodes.size() / regions;
    }

    /** Each port with what wants it, in the order of start. */
    public Map<String, Integer> byUse() {
        Map<String, Integer> uses = new LinkedHashMap<>();
        uses.put("PostgreSQL", postgres);
        uses.put("Keycloak", keycloak);
        uses.put("Keycloak health", keycloakHealth);
        uses.put("mail (SMTP)", smtp);
        uses.put("mail (web page)", mail);
        uses.put("account-service", accountService);
        uses.put("billing", billing);
        for (int i = 0; i < nodes.size(); i++) {
            String node = nodeName(i);
            uses.put("NATS clients of " + node, nodes.get(i).client());
            uses.put("NATS over WebSocket of " + node, nodes.get(i).websocket());
            uses.put("monitoring of " + node, nodes.get(i).monitor());
            uses.put("routes of " + node, nodes.get(i).routes());
            uses.put("replication of " + node, nodes.get(i).peers());
            uses.put("leaf nodes of " + node, nodes.get(i).leaf());
            uses.put("MQTT clients of " + node, nodes.get(i).mqtt());
            if (regions > 1) {
                uses.put("gateways of " + node, nodes.get(i).gateway());
            }
        }
        uses.put("console", console);
        for (int i = 0; i < connectors.size(); i++) {
            uses.put("connector worker " + (i + 1), connectors.get(i));
        }
        return uses;
    }

    /** Whether nobody listens on this loopback port. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Name of the node at a place. */
    public static String nodeName(int index) {
        return "node-" + zone(index);
    }

    public static char zone(int index) {
        return (char) ('a' + index);
    }
}
