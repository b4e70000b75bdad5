package io.penstock.chaos.host;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A network namespace for each node, joined by a bridge this process stands on too. Every cut can prove that it held:
 * dropped packets are counted, a link that is down is seen.
 */
public final class Network implements AutoCloseable {
    private static final Pattern PACKETS = Pattern.compile("counter packets (\\d+)");
    private static final Pattern OVER_LIMIT = Pattern.compile("overlimits (\\d+)");

    private final NetworkNumber number = NetworkNumber.take();
    private final String prefix;
    private final int subnet;
    private final int nodes;
    private final Set<Integer> throttled = new HashSet<>();
    private long dropped;
    private long delayed;

    /** @param nodes how many, at most 9 */
    public Network(int nodes) {
        this.prefix = "pc" + number.value();
        this.subnet = 100 + number.value();
        this.nodes = nodes;
        // Of a run that was killed.
        remove();
        Commands.run("ip", "link", "add", bridge(), "type", "bridge");
        Commands.run("ip", "addr", "add", ownAddress() + "/24", "dev", bridge());
        Commands.run("ip", "link", "set", bridge(), "up");
        for (int node = 1; node <= nodes; node++) {
            Commands.run("ip", "netns", "add", namespace(node));
            Commands.run(
                    "ip", "link", "add", link(node), "type", "veth", "peer", "name", "eth0", "netns", namespace(node));
            Commands.run("ip", "link", "set", link(node), "master", bridge(), "up");
            Commands.run("ip", "-n", namespace(node), "addr", "add", address(node) + "/24", "dev", "eth0");
            Commands.run("ip", "-n", namespace(node), "link", "set", "lo", "up");
            Commands.run("ip", "-n", namespace(node), "link", "set", "eth0", "up");
        }
    }

    private String bridge() {
        return prefix + "br";
    }

    private String link(int node) {
        return prefix + "v" + node;
    }

    private String namespace(int node) {
        return prefix + "n" + node;
    }

    /** Address of a node, numbered from 1. */
    public String address(int node) {
        return "10.123." + subnet + "." + node;
    }

    /** Address at which the nodes reach this process. */
    public String ownAddress() {
        return address(254);
    }

    /** What to put before a command so that it runs on the node's network; the mounts stay ours. */
    public String[] enter(int node) {
        return new String[] {"nsenter", "--net=/run/netns/" + namespace(node)};
    }

    /** Cuts a node off from everybody. */
    public void cut(int node) {
        Commands.run("ip", "link", "set", link(node), "down");
    }

    /** Whether the node's link is down. */
    public boolean isCut(int node) {
        return !Commands.run("ip", "link", "show", link(node)).contains("state UP");
    }

    /** Drops what {@code from} sends to {@code to}; the other way stays open. */
    public void drop(int from, int to) {
        String namespace = namespace(to);
        Commands.run("ip", "netns", "exec", namespace, "nft", "add table inet chaos");
        Commands.run(
                "ip",
                "netns",
                "exec",
                namespace,
                "nft",
                "add chain inet chaos in { type filter hook input priority 0; }");
        Commands.run(
                "ip",
                "netns",
                "exec",
                namespace,
                "nft",
                "add rule inet chaos in ip saddr " + address(from) + " counter drop");
    }

    /** Lets a node send 256 kbit/s, through a queue of one second. */
    public void throttle(int node) {
        trafficControl(node, "qdisc add dev eth0 root tbf rate 256kbit burst 4k latency 1s");
        throttled.add(node);
    }

    private String trafficControl(int node, String arguments) {
        return Commands.run(("tc -n " + namespace(node) + " " + arguments).split(" "));
    }

    /** Lifts every cut and throttle; what was dropped or delayed is counted. */
    public void heal() {
        for (int node : throttled) {
            Matcher packets = OVER_LIMIT.matcher(trafficControl(node, "-s qdisc show dev eth0"));
            delayed += packets.find() ? Long.parseLong(packets.group(1)) : 0;
            trafficControl(node, "qdisc del dev eth0 root");
        }
        throttled.clear();
        for (int node = 1; node <= nodes; node++) {
            Commands.run("ip", "link", "set", link(node), "up");
            String rules = Commands.run("ip", "netns", "exec", namespace(node), "nft", "list ruleset");
            Matcher packets = PACKETS.matcher(rules);
            while (packets.find()) {
                dropped += Long.parseLong(packets.group(1));
            }
            Commands.run("ip", "netns", "exec", namespace(node), "nft", "flush ruleset");
        }
    }

    /** Packets the dropped directions have lost so far. */
    public long dropped() {
        return dropped;
    }

    /** How often the lifted throttles held a packet back. */
    public long delayed() {
        return delayed;
    }

    private void remove() {
        for (int node = 1; node <= 9; node++) {
            Commands.attempt("ip", "netns", "del", namespace(node));
            Commands.attempt("ip", "link", "del", link(node));
        }
        Commands.attempt("ip", "link", "del", bridge());
    }

    @Override
    public void close() {
        remove();
        number.close();
    }
}
