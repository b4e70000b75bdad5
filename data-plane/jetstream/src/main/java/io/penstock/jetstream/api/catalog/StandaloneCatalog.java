package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.StreamCatalog;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The streams of a node outside a cluster, as the accounts' directories have them. Owned by the control loop. */
public final class StandaloneCatalog implements StreamCatalog {
    private final GroupHosts hosts;
    private final boolean strict;
    private final ChangeQueue queue = new ChangeQueue();
    private final StandaloneLimits limits;
    private final StandaloneChanges changes;

    public StandaloneCatalog(GroupHosts hosts) {
        this.hosts = hosts;
        this.strict = hosts.control().options().strict();
        this.limits = new StandaloneLimits(hosts.control().options());
        this.changes = new StandaloneChanges(hosts, limits, queue);
    }

    @Override
    public boolean handle(ApiCall call, String[] tokens) throws InvalidJsonException {
        if (Calls.levelTooHigh(call)) {
            return false;
        }
        if (tokens.length == 3 && tokens[2].equals("INFO")) {
            Responder.ok(call, "account_info_response", Views.account(call.account()));
            return true;
        }
        String verb = tokens.length > 3 && tokens[2].equals("STREAM") ? tokens[3] : "";
        String name = tokens.length == 5 ? Subjects.toUtf8(tokens[4]) : null;
        switch (verb) {
            case "NAMES" -> names(call);
            case "LIST" -> list(call);
            case String other
            when name == null -> {
                return false;
            }
            case "CREATE" -> changes.create(call, name);
            case "UPDATE" -> changes.update(call, name);
            case "DELETE" -> changes.delete(call, name);
            default -> {
                return false;
            }
        }
        return true;
    }

    private void names(ApiCall call) throws InvalidJsonException {
        Requests.StreamsPaged request = Calls.optional(call, Requests.StreamsPaged.class, strict);
        List<String> all = matching(call, request.subject());
        int from = Pages.from(request.offset(), all.size());
        ObjectNode fields = Pages.page(all.size(), from, Views.NAMES_PAGE);
        if (from > 0 && from == all.size()) {
            fields.putNull("streams");
        } else {
            Pages.slice(all, from, Views.NAMES_PAGE).forEach(fields.putArray("streams")::add);
        }
        Responder.ok(call, "stream_names_response", fields);
    }

    private void list(ApiCall call) throws InvalidJsonException {
        Requests.StreamsPaged request = Calls.optional(call, Requests.StreamsPaged.class, strict);
        List<String> all = matching(call, request.subject());
        int from = Pages.from(request.offset(), all.size());
        List<String> names = Pages.slice(all, from, Views.LIST_PAGE);
        String account = call.account().name();
        call.account().requests().pause();
        hosts.gather(
                hosts.withAccount(account), host -> infos(host.account(account), names), hosts.control(), found -> {
                    call.account().requests().resume();
                    TreeMap<String, JsonNode> sorted = new TreeMap<>();
                    found.forEach(sorted::putAll);
                    ObjectNode fields = Pages.page(all.size(), from, Views.LIST_PAGE);
                    fields.putArray("streams").addAll(sorted.values());
                    Responder.ok(call, "stream_list_response", fields);
                });
    }

    private static Map<String, JsonNode> infos(HostedAccount account, List<String> names) {
        Map<String, JsonNode> infos = new HashMap<>();
        for (String name : names) {
            StreamLeader stream = account.stream(name);
            if (stream != null) {
                infos.put(name, JetStreamJson.tree(Views.stream(stream, false, false, null, null)));
            }
        }
        return infos;
    }

    private List<String> matching(ApiCall call, String subject) {
        String wire = subject == null || subject.isEmpty() ? null : Subjects.fromUtf8(subject);
        return configs(call.account().name()).stream()
                .filter(config -> wire == null
                        || config.subjects().stream().anyMatch(own -> Subjects.overlap(Subjects.fromUtf8(own), wire)))
                .map(StreamConfig::name)
                .toList();
    }

    @Override
    public List<StreamConfig> configs(String account) {
        return hosts.accounts().get(account).directory().entries().stream()
                .map(StreamDirectory.Entry::config)
                .toList();
    }

    @Override
    public RestoreTarget restore(ApiCall call, StreamConfig asked) {
        return new RestoredAlone(limits, queue, call.account(), asked);
    }

    /** Answers the system account's requests until the subscription is closed. Any thread. */
    public InternalSubscription serveSystem(InternalClient system) {
        return new AccountPurge(hosts, queue, system).serve();
    }
}
