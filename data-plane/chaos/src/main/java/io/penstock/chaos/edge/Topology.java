package io.penstock.chaos.edge;

import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.host.Network;
import io.penstock.chaos.host.Site;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A hub and an edge, each server in its own network namespace. Clients reach all of them, whatever is cut between them. */
public final class Topology implements AutoCloseable {
    private static final String ACCOUNTS = """
            system_account: SYS
            accounts { SYS {}, APP { jetstream: enabled, users: [{ user: app, password: app }] } }
            """;

    private final Network network;
    private final List<Site> all = new ArrayList<>();
    private final int hubSize;

    /** @param jetStream more of the jetstream block of our server */
    public record Programs(Path ours, String jetStream, Path reference) {}

    Topology(boolean hubIsOurs, Programs programs, Path folder) throws IOException {
        hubSize = hubIsOurs ? 3 : 1;
        network = new Network(hubSize + 1);
        for (int number = 1; number <= hubSize; number++) {
            add("hub" + number, hubIsOurs, programs, folder, hub(number));
        }
        add("edge", !hubIsOurs, programs, folder, edgeLink());
    }

    private void add(String name, boolean ours, Programs programs, Path folder, String rest) throws IOException {
        String jetStream = "jetstream { store_dir: \"@STORE@\", domain: %s%s }\n"
                .formatted(
                        name.equals("edge") ? "edge" : "hub",
                        ours && !programs.jetStream.isBlank() ? ", " + programs.jetStream : "");
        all.add(new Site(
                name,
                all.size() + 1,
                network,
                folder,
                ours ? programs.ours : programs.reference,
                jetStream + ACCOUNTS + rest));
    }

    /** A hub has default time-outs. */
    private String hub(int number) {
        String listener = "leafnodes { listen: \"%s:7422\" }\n".formatted(network.address(number));
        return hubSize == 1
                ? listener
                : listener
                        + "cluster { name: chaos, listen: \"%s:6222\", routes: [%s] }\n"
                                .formatted(network.address(number), urls("nats-route://", 6222));
    }

    /** The settings that the manual gives for an edge. */
    private String edgeLink() {
        return """
                ping_interval: "5s"
                leafnodes { reconnect: "250ms", remotes: [{ urls: [%s], account: APP }] }
                """.formatted(urls("nats-leaf://app:app@", 7422));
    }

    private String urls(String prefix, int port) {
        return IntStream.rangeClosed(1, hubSize)
                .mapToObj(number -> "\"" + prefix + network.address(number) + ":" + port + "\"")
                .collect(Collectors.joining(", "));
    }

    List<Site> all() {
        return all;
    }

    List<Site> hub() {
        return all.subList(0, hubSize);
    }

    Site edge() {
        return all.getLast();
    }

    /** The name of the hub's node that the edge is linked to; empty for none. */
    String linkedNode() {
        return edge().monitor("/leafz").at("/leafs/0/name").asText("");
    }

    void cut() {
        for (Site node : hub()) {
            network.drop(node.number(), edge().number());
            network.drop(edge().number(), node.number());
        }
    }

    /** Answers how many packets the cut has dropped. */
    long restore() {
        network.heal();
        return network.dropped();
    }

    static Client connect(List<Site> sites) {
        return ChaosCluster.connect("app", sites.stream().map(Site::url).toList());
    }

    @Override
    public void close() {
        all.forEach(Site::close);
        network.close();
    }
}
