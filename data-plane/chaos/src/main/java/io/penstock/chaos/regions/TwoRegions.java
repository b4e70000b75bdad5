package io.penstock.chaos.regions;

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

/** The regions east and west, each server in its own network namespace. */
public final class TwoRegions implements AutoCloseable {
    private final Network network;
    private final List<Site> all = new ArrayList<>();
    private final int size;

    /**
     * @param jetStream more of the jetstream block
     * @param size nodes of each region
     */
    public TwoRegions(Path server, String jetStream, Path folder, int size) throws IOException {
        this.size = size;
        this.network = new Network(2 * size);
        for (int number = 1; number <= 2 * size; number++) {
            String region = number <= size ? "east" : "west";
            String configuration = """
                    jetstream { store_dir: "@STORE@"%s }
                    system_account: SYS
                    accounts { SYS {}, APP { jetstream: enabled, users: [{ user: app, password: app }] } }
                    gateway { name: %s, listen: "%s:7222", gateways: [{ name: east, urls: [%s] }, { name: west, urls: [%s] }] }
                    """.formatted(
                            jetStream.isBlank() ? "" : ", " + jetStream,
                            region,
                            network.address(number),
                            urls("east", 7222),
                            urls("west", 7222));
            if (size > 1) {
                configuration += "cluster { name: %s, listen: \"%s:6222\", routes: [%s] }\n"
                        .formatted(region, network.address(number), urls(region, 6222));
            }
            all.add(new Site(region + number, number, network, folder, server, configuration));
        }
    }

    private String urls(String region, int port) {
        int first = region.equals("east") ? 1 : size + 1;
        return IntStream.range(first, first + size)
                .mapToObj(number -> "\"nats://" + network.address(number) + ":" + port + "\"")
                .collect(Collectors.joining(", "));
    }

    List<Site> all() {
        return all;
    }

    List<Site> east() {
        return all.subList(0, size);
    }

    List<Site> west() {
        return all.subList(size, 2 * size);
    }

    static Client connect(List<Site> region) {
        return ChaosCluster.connect("app", region.stream().map(Site::url).toList());
    }

    @Override
    public void close() {
        all.forEach(Site::close);
        network.close();
    }
}
