package io.penstock.localstack.service;

import io.penstock.localstack.home.NodePorts;
import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.Region;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.process.Java;
import io.penstock.localstack.process.Probe;
import io.penstock.localstack.process.ProcessSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * A broker node in operator mode, in a zone of its own; its trust anchor comes from the account-service's public files.
 */
public final class BrokerNode implements Service {
    private final Stack stack;
    private final int index;

    /** @param index its place among the stack's nodes, from 0 */
    public BrokerNode(Stack stack, int index) {
        this.stack = stack;
        this.index = index;
    }

    @Override
    public String name() {
        return Ports.nodeName(index);
    }

    private NodePorts ports() {
        return stack.ports().nodes().get(index);
    }

    private Region region() {
        return stack.regions().stream()
                .filter(region -> region.hasNode(index))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void prepare() {
        Path folder = stack.home().data(name());
        Path operator = AccountService.publicFiles(stack).resolve("operator.conf");
        String configuration = """
                # Written at every start by penstock up; edit the copy you start yourself, not this file.
                server_name: %s
                server_tags: ["az:%s"]
                %s
                http: "127.0.0.1:%d"
                max_payload: 8MB
                # A Java client with little processor time needs several seconds for its first login.
                authorization { timeout: 10 }
                websocket {
                  %s
                  no_tls: true
                  compression: true
                }
                jetstream {
                  store_dir: "%s"
                  archive { dir: "%s" }
                  unique_tag: "az:"
                  domain: %s
                  # All nodes share this machine, so a warm-up would take processor time from the clients.
                  warm_up: false
                }
                %sresolver {
                  type: full
                  dir: "%s"
                  allow_delete: true
                }
                include "%s"
                watch_operator: true
                %s""".formatted(
                        name(),
                        Ports.zone(index),
                        listener(ports().client(), "client_advertise", Published::nats),
                        ports().monitor(),
                        listener(ports().websocket(), "advertise", Published::websocket),
                        folder.resolve("store"),
                        stack.home().data("archive").resolve(region().name()),
                        Stack.DOMAIN,
                        cluster() + gateway() + leafNodes() + mqtt(),
                        folder.resolve("accounts"),
                        operator,
                        metering());
        try {
            Files.writeString(folder.resolve("node.conf"), configuration);
        } catch (IOException e) {
            throw new StackException("the node's configuration cannot be written: " + e.getMessage(), e);
        }
    }

    /** A listener for tenants. Only those of a trial are open beyond loopback. */
    private String listener(int port) {
        return "listen: \"%s:%d\"".formatted(stack.published().isPresent() ? "0.0.0.0" : "127.0.0.1", port);
    }

    /** The same, and for a trial the key that tells clients its public address. */
    private String listener(int port, String advertiseKey, ToIntFunction<Published> publicPort) {
        return listener(port)
                + stack.published()
                        .map(at -> ", %s: \"%s:%d\"".formatted(advertiseKey, at.host(), publicPort.applyAsInt(at)))
                        .orElse("");
    }

    /** The file is missing until an account-service with metering has started once. */
    private String metering() {
        Path file = AccountService.publicFiles(stack).resolve("metering.conf");
        return Files.exists(file) ? "include \"" + file + "\"\n" : "";
    }

    /** A node alone is no cluster. */
    private String cluster() {
        if (region().nodes().size() == 1) {
            return "";
        }
        String routes = region().nodes().stream()
                .map(node -> "\"nats-route://penstock:%s@127.0.0.1:%d\""
                        .formatted(stack.secrets().cluster(), node.routes()))
                .collect(Collectors.joining(", "));
        return """
                cluster {
                  name: %s
                  listen: "127.0.0.1:%d"
                  peer_listen: "127.0.0.1:%d"
                  authorization { user: penstock, password: "%s" }
                  routes: [%s]
                }
                """.formatted(
                        region().name(),
                        ports().routes(),
                        ports().peers(),
                        stack.secrets().cluster(),
                        routes);
    }

    private String gateway() {
        if (stack.ports().regions() == 1) {
            return "";
        }
        String others = stack.regions().stream()
                .filter(region -> !region.hasNode(index))
                .map(region -> "{ name: %s, urls: [%s] }".formatted(region.name(), gatewayUrls(region)))
                .collect(Collectors.joining(", "));
        return """
                gateway {
                  name: %s
                  listen: "127.0.0.1:%d"
                  authorization { user: penstock, password: "%s" }
                  gateways: [%s]
                }
                """.formatted(region().name(), ports().gateway(), stack.secrets().cluster(), others);
    }

    private String gatewayUrls(Region region) {
        return region.nodes().stream()
                .map(node -> "\"nats://penstock:%s@127.0.0.1:%d\""
                        .formatted(stack.secrets().cluster(), node.gateway()))
                .collect(Collectors.joining(", "));
    }

    private String mqtt() {
        return "mqtt { " + listener(ports().mqtt()) + " }\n";
    }

    private String leafNodes() {
        return "leafnodes { " + listener(ports().leaf(), "advertise", Published::leaf) + " }\n";
    }

    @Override
    public ProcessSpec process() {
        Path folder = stack.home().data(name());
        return new ProcessSpec(
                List.of(
                        stack.programs().broker().toString(),
                        "-c",
                        folder.resolve("node.conf").toString()),
                folder,
                Map.of("JAVA_HOME", Java.home().toString()));
    }

    @Override
    public boolean ready() {
        return Probe.answers("http://127.0.0.1:" + ports().monitor() + "/healthz?joined=1")
                && Probe.accepts(ports().client());
    }
}
