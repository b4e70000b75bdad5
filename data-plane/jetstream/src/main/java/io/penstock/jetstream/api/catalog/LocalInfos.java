package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.host.EachLoop;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.loop.Slices;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.JetStreamJson;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;

/** Describes streams that this node leads, each on its own loop. */
public final class LocalInfos {
    /** So many streams are described in one turn. */
    private static final int SLICE = 32;

    private LocalInfos() {}

    /** {@code done} gets the infos of those streams that are led here, by name, on the control loop. */
    public static void gather(
            GroupHosts hosts, String account, List<String> names, Consumer<Map<String, JsonNode>> done) {
        Map<String, JsonNode> found = new ConcurrentSkipListMap<>();
        EachLoop.run(
                hosts.withAccount(account),
                (host, end) -> describe(host, host.account(account), names, found, end),
                hosts.control()::execute,
                () -> done.accept(found));
    }

    private static void describe(
            GroupHost host, HostedAccount account, List<String> names, Map<String, JsonNode> found, Runnable done) {
        Consumer<String> describe = name -> {
            StreamLeader stream = account.stream(name);
            if (stream != null) {
                ObjectNode info = JetStreamJson.tree(Views.stream(stream, false, host.clustered(), null, null));
                found.put(name, Views.addRegions(stream.account(), stream.machine(), info));
            }
        };
        List<String> here =
                names.stream().filter(name -> account.stream(name) != null).toList();
        Slices.forEach(host.loop(), here.iterator(), SLICE, describe, done);
    }
}
