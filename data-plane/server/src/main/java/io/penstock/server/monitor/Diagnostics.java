package io.penstock.server.monitor;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.system.SystemRequestException;
import io.penstock.broker.system.SystemServices;
import io.penstock.server.json.Nodes;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/** What an operator asks of a server that seems stuck: {@code IPQUEUESZ}, {@code PROFILEZ} and {@code /stacksz}. */
public final class Diagnostics {
    private final Source source;

    public Diagnostics(Source source) {
        this.source = source;
    }

    public void registerWith(SystemServices services) {
        register(services, "IPQUEUESZ", this::queues);
        register(services, "PROFILEZ", Diagnostics::profile);
        register(services, "EXPVARZ", _ -> {
            throw new PageException(501, "EXPVARZ and /debug/vars are not available in Penstock; use VARZ");
        });
    }

    private static void register(SystemServices services, String name, Page page) {
        services.register(name, request -> {
            try {
                return page.answer(new JsonQuery(request.options(), request.account()));
            } catch (PageException e) {
                throw new SystemRequestException(e.code(), e.getMessage());
            }
        });
    }

    /** The queues in which something waits, or all of them. */
    ObjectNode queues(Query query) throws PageException {
        boolean all = query.flag("all", "all");
        String filter = query.text("queues", "filter");
        Map<String, Long> lengths = new TreeMap<>(source.broker().queueLengths());
        JetStreamSource jetStream = source.jetStream();
        if (jetStream != null) {
            lengths.put(
                    "JetStream API requests",
                    jetStream.varz().at("/stats/api/inflight").asLong());
        }
        ObjectNode page = Nodes.object();
        lengths.forEach((name, pending) -> {
            if ((all || pending > 0) && name.contains(filter)) {
                page.putObject(name).put("pending", pending);
            }
        });
        return page;
    }

    private static ObjectNode profile(Query query) throws PageException {
        String name = query.text("name", "name");
        ObjectNode page = Nodes.object();
        if (name.equals("goroutine")) {
            byte[] profile = query.whole("debug", "debug", 0) > 0
                    ? ThreadStacks.text().getBytes(StandardCharsets.UTF_8)
                    : ThreadStacks.pprof();
            return page.put("profile", profile).put("error", "");
        }
        return page.putNull("profile")
                .put(
                        "error",
                        name.isEmpty()
                                ? "Profile name not specified"
                                : "Profile \"" + name + "\" not found: this server runs on a JVM and has only"
                                        + " \"goroutine\", the stacks of its threads; use jcmd or JFR for the others");
    }
}
