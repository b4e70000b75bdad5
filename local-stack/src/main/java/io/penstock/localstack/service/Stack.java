package io.penstock.localstack.service;

import io.penstock.localstack.home.Ports;
import io.penstock.localstack.home.Programs;
import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.Region;
import io.penstock.localstack.home.Secrets;
import io.penstock.localstack.home.StackException;
import io.penstock.localstack.home.StackHome;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parts of the product on one machine and what they share.
 *
 * @param root the checkout or the unpacked archive
 * @param home where data, logs and state are
 * @param published present for a trial, whose users are outside its container
 */
public record Stack(Path root, StackHome home, Ports ports, Secrets secrets, Optional<Published> published) {
    /** The JetStream domain of every node, by which leaf nodes reach the streams here. */
    public static final String DOMAIN = "penstock";

    /** The regions of a stack that has more than one. */
    public static final List<String> REGION_NAMES = List.of("east", "west");

    /** A stack that listens only on loopback. */
    public Stack(Path root, StackHome home, Ports ports, Secrets secrets) {
        this(root, home, ports, secrets, Optional.empty());
    }

    public Programs programs() {
        return Programs.at(root);
    }

    /** The names of the services that must be ready before this one starts. They precede it in {@link #services}. */
    public List<String> needs(Service service) {
        List<String> nodes = nodes().stream().map(Service::name).toList();
        return switch (service) {
            case AccountService _, Keycloak _ -> List.of("postgres");
            case BrokerNode _ -> List.of("account-service");
            case Billing _ -> Stream.concat(nodes.stream(), Stream.of("mail")).toList();
            case ControlPlane _ ->
                Stream.concat(nodes.stream(), Stream.of("mail", "keycloak")).toList();
            case ConnectorWorker _ -> List.of("control-plane");
            default -> List.of();
        };
    }

    /** The service with all that it needs, directly or not. A node needs the others, to form a majority. */
    public List<Service> withNeeds(Service wanted) {
        Set<String> names = new HashSet<>(Set.of(wanted.name()));
        if (wanted instanceof BrokerNode) {
            nodes().forEach(node -> names.add(node.name()));
        }
        for (Service service : services().reversed()) {
            if (names.contains(service.name())) {
                names.addAll(needs(service));
            }
        }
        return services().stream()
                .filter(service -> names.contains(service.name()))
                .toList();
    }

    /** One broker node a zone. */
    private List<Service> nodes() {
        return IntStream.range(0, ports.nodes().size())
                .<Service>mapToObj(index -> new BrokerNode(this, index))
                .toList();
    }

    /** The service of this name. */
    public Service service(String name) {
        return services().stream()
                .filter(service -> service.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StackException("there is no service \"" + name + "\"; there are "
                        + String.join(
                                ", ", services().stream().map(Service::name).toList())));
    }

    public List<Service> services() {
        List<Service> services = new ArrayList<>(
                List.of(new Postgres(this), new MailSink(this), new AccountService(this), new Keycloak(this)));
        // A trial's first process is its mail sink.
        services.removeIf(service -> service instanceof MailSink && published.isPresent());
        services.addAll(nodes());
        services.addAll(List.of(new Billing(this), new ControlPlane(this)));
        IntStream.range(0, ports.regions()).forEach(region -> services.add(new ConnectorWorker(this, region)));
        return services;
    }

    public String consoleUrl() {
        return published.map(Published::consoleUrl).orElse("http://localhost:" + ports.console());
    }

    /** The first is the default region. */
    public List<Region> regions() {
        List<String> names = ports.regions() == 1 ? List.of("local") : REGION_NAMES;
        int size = ports.nodesPerRegion();
        return IntStream.range(0, ports.regions())
                .mapToObj(i -> new Region(names.get(i), i * size, ports.nodes().subList(i * size, (i + 1) * size)))
                .toList();
    }

    public Region defaultRegion() {
        return regions().getFirst();
    }

    public Region region(String name) {
        return regions().stream()
                .filter(region -> region.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new StackException(
                        "there is no region \"" + name + "\"; this stack has " + regionNames(" and ")));
    }

    private String regionNames(String separator) {
        return regions().stream().map(Region::name).collect(Collectors.joining(separator));
    }

    public List<Service> nodesOf(Region region) {
        return nodes().subList(region.first(), region.first() + region.nodes().size());
    }

    /** How a service finds the regions and their nodes. */
    public Map<String, String> brokerVariables() {
        Map<String, String> variables = new HashMap<>();
        variables.put("PENSTOCK_BROKER_URLS", defaultRegion().brokerUrls());
        variables.put("PENSTOCK_REGIONS", regionNames(","));
        regions().stream()
                .skip(1)
                .forEach(region -> variables.put(region.variable("BROKER_URLS"), region.brokerUrls()));
        return variables;
    }

    public String clientUrl() {
        return published.map(at -> at.url("nats", at.nats())).orElseGet(defaultRegion()::clientUrl);
    }

    public String websocketUrl() {
        return published.map(at -> at.url("ws", at.websocket())).orElseGet(defaultRegion()::websocketUrl);
    }

    public String monitorUrl() {
        return defaultRegion().monitorUrl();
    }

    public String mqttUrl() {
        return published
                .map(at -> at.url("mqtt", at.mqtt()))
                .orElseGet(defaultRegion().mqttUrls()::getFirst);
    }

    public String leafUrl() {
        return published
                .map(at -> at.url("nats-leaf", at.leaf()))
                .orElseGet(defaultRegion().leafUrls()::getFirst);
    }

    public String mailUrl() {
        return "http://localhost:" + ports.mail();
    }

    /** The mail page as a browser reaches it. */
    public String mailPageUrl() {
        return published.isPresent() ? consoleUrl() + "/mail/" + secrets.mailPage() + "/" : mailUrl();
    }

    /** Keycloak as a browser reaches it. */
    public String signInUrl() {
        return published.isPresent() ? consoleUrl() : keycloakUrl();
    }

    public String billingUrl() {
        return "http://127.0.0.1:" + ports.billing();
    }

    public String keycloakUrl() {
        return "http://localhost:" + ports.keycloak();
    }
}
