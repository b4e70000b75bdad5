package io.penstock.benchmarks.neighbours;

import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.neighbours.Disturbances.Case;
import io.penstock.testkit.WireClient;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The longest lists of permissions, accounts, the core protocol and MQTT, for {@code bench neighbours --largest}. */
final class LargestClientLists {
    private static final int ENTRIES = 1_000;
    private static final int SUBSCRIPTIONS = 10_000;
    private static final int GETS = 60_000;
    private static final int HEADER_BYTES = 256 * 1024;
    private static final int IMPORT_HOPS = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    /** Entries and subjects share this beginning, so that no comparison ends early. */
    private static final String PREFIX = "a.".repeat(120);

    static final List<Case> CASES = List.of(
            new Case("get-burst", false, LargestClientLists::storeOne, LargestClientLists::getBurst),
            new Case("permissions", false, _ -> "", LargestClientLists::permissions),
            new Case("queue-groups", false, _ -> "", LargestClientLists::queueGroups),
            new Case("wildcard-tokens", false, _ -> "", LargestClientLists::wildcardTokens),
            new Case("mappings", false, _ -> "", LargestClientLists::mappings),
            new Case("import-paths", false, _ -> "", on -> imports(on, "PUB x.x.x 0\r\n\r\n")),
            new Case("headers", false, _ -> "", LargestClientLists::headers),
            new Case("system-requests", false, _ -> "", LargestClientLists::systemRequests),
            new Case("mqtt-filters", false, _ -> "", LargestClientLists::mqttFilters));

    private LargestClientLists() {}

    /** Adds the accounts and the MQTT listener of these cases to a configuration of {@link Tenant#accounts}. */
    static String configure(String accounts) {
        String denied = each(ENTRIES, ",", n -> "\"" + PREFIX + "no" + n + ".*\"");
        String mappings = each(ENTRIES, "\n", n -> "\"" + PREFIX + "m" + n + "\": to");
        String own = """
                accounts {
                  DENIED { jetstream: enabled, users: [{user: denied, password: denied,
                    permissions: {publish: {deny: [%1$s]}, subscribe: {deny: [%1$s]}}}] }
                  MAPPED { users: [{user: mapped, password: mapped}], mappings {
                    %2$s
                  } }
                  %3$s
                """.formatted(denied, mappings, each(IMPORT_HOPS + 1, "\n", LargestClientLists::hop));
        return accounts.replace("accounts {", own) + "mqtt { listen: \"127.0.0.1:@MQTT_PORT@\" }\n";
    }

    /** Imports the next account's service under eight patterns that all match {@code x.x.x}. */
    private static String hop(int number) {
        String imports = each(
                number < IMPORT_HOPS ? 8 : 0,
                ",",
                n -> "{service: {account: HOP%d, subject: \"%s\"}}".formatted(number + 1, layout(n, 3, "x")));
        return "HOP%1$d { users: [{user: hop%1$d, password: hop%1$d}], exports: [{service: \">\"}], imports: [%2$s] }"
                .formatted(number, imports);
    }

    /** A wildcard stands for each set bit of the number. */
    private static String layout(int number, int tokens, String literal) {
        return each(tokens, ".", bit -> (number >> bit & 1) == 1 ? "*" : literal);
    }

    private static String each(int count, String between, IntFunction<String> text) {
        return IntStream.range(0, count).mapToObj(text).collect(Collectors.joining(between));
    }

    private static String storeOne(Disturbances on) throws IOException, InterruptedException {
        if (on.isNew("gets")) {
            on.tenant().create(on.tenant().stream("gets").put("allow_direct", true));
            on.tenant().publish(1, 16, _ -> "gets.key").requireSuccess();
        }
        return "";
    }

    private static String getBurst(Disturbances on) throws IOException {
        String get = "PUB $JS.API.DIRECT.GET.gets.gets.key in 0\r\n\r\n";
        return exchange(on, Tenant.LOUD, "SUB in 1\r\n" + get.repeat(GETS), GETS);
    }

    private static String permissions(Disturbances on) throws IOException {
        String subscriptions = each(SUBSCRIPTIONS, "", n -> "SUB a.> " + n + "\r\n");
        String publishes = each(10, "", n -> "PUB " + PREFIX + "yes" + n + " 0\r\n\r\n");
        return exchange(on, "denied", subscriptions + publishes, 10 * SUBSCRIPTIONS);
    }

    private static String queueGroups(Disturbances on) throws IOException {
        String subscriptions = each(SUBSCRIPTIONS, "", n -> "SUB q.* group" + n + " " + n + "\r\n");
        String publishes = each(10, "", n -> "PUB q." + n + " 0\r\n\r\n");
        return exchange(on, Tenant.LOUD, subscriptions + publishes, 10 * SUBSCRIPTIONS);
    }

    /** Each publish visits every token of every subscription, and matches none. */
    private static String wildcardTokens(Disturbances on) throws IOException {
        String subscriptions = each(ENTRIES, "", n -> "SUB " + layout(n, 10, "a") + "." + PREFIX + "z " + n + "\r\n");
        String publishes = each(ENTRIES, "", n -> "PUB " + "a.".repeat(10) + PREFIX + n + " 0\r\n\r\n");
        return exchange(on, Tenant.LOUD, subscriptions + publishes, 0);
    }

    private static String mappings(Disturbances on) throws IOException {
        String last = "PUB " + PREFIX + "m" + (ENTRIES - 1) + " 0\r\n\r\n";
        return exchange(on, "mapped", "SUB to 1\r\n" + last.repeat(ENTRIES), ENTRIES);
    }

    private static String headers(Disturbances on) throws IOException {
        String block = "NATS/1.0\r\n" + "a:\r\n".repeat((HEADER_BYTES - 12) / 4) + "\r\n";
        return imports(on, "HPUB x.x.x %1$d %1$d\r\n%2$s\r\n".formatted(block.length(), block));
    }

    private static String imports(Disturbances on, String publish) throws IOException {
        exchange(on, "hop0", publish.repeat(20), 0);
        return "20 messages into " + IMPORT_HOPS + " accounts of 8 overlapping imports";
    }

    private static String systemRequests(Disturbances on) throws IOException {
        String body = "{\"subscriptions\":true}" + " ".repeat(16_000);
        String request = "PUB $SYS.REQ.ACCOUNT.PING.CONNZ in " + body.length() + "\r\n" + body + "\r\n";
        return exchange(on, Tenant.LOUD, "SUB in 1\r\n" + request.repeat(ENTRIES), ENTRIES);
    }

    private static String mqttFilters(Disturbances on) {
        List<String> filters = IntStream.range(0, ENTRIES)
                .mapToObj(n -> "a/".repeat(8) + "f".repeat(220) + n + "/#")
                .toList();
        Connect connect = Connect.of(MqttWireClient.V3, "loud").login("denied", "denied");
        try (MqttWireClient client = MqttWireClient.connect(on.tenant().mqttPort(), connect)) {
            long granted = client.subscribe(filters, 1).stream()
                    .filter(code -> code == 1)
                    .count();
            client.sendUnsubscribe(filters);
            client.expect(Packet.Type.UNSUBACK);
            return String.format("%,d filters granted", granted);
        }
    }

    /** Sends everything in one write, and reads until the server has processed it and so many messages have come. */
    private static String exchange(Disturbances on, String user, String operations, int messages) throws IOException {
        try (WireClient client = new WireClient(on.tenant().port())) {
            client.send("CONNECT {\"verbose\":false,\"headers\":true,\"user\":\"%1$s\",\"pass\":\"%1$s\"}\r\n"
                            .formatted(user)
                    + operations + "PING\r\n");
            int received = 0;
            for (boolean processed = false; !processed || received < messages; ) {
                String item = client.read(PATIENCE);
                // The cases of imports go up to that bound on purpose.
                boolean refused = item.startsWith("-ERR") && !item.contains("service imports");
                if (refused || item.equals(WireClient.CLOSED) || item.equals(WireClient.SILENCE)) {
                    throw new IOException(item + " after " + received + " messages");
                }
                if (item.equals("PING")) {
                    client.send("PONG\r\n");
                }
                processed |= item.equals("PONG");
                received += item.startsWith("MSG") || item.startsWith("HMSG") ? 1 : 0;
            }
            return String.format("%,d messages", received);
        }
    }
}
