package io.penstock.jetstream.api.catalog;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.InternalClient.InternalSubscription;
import io.penstock.jetstream.account.StreamDirectory;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.RequestBodies;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.backup.RestoreTarget;
import io.penstock.jetstream.config.ListRules;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.StreamCatalog;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.List;
import java.util.function.Consumer;

/** The streams of a node outside a cluster, as the accounts' directories have them. Owned by the control loop. */
public final class StandaloneCatalog implements StreamCatalog {
    private final GroupHosts hosts;
    private final boolean strict;

    /** An account's next request waits for its change or list, and so sees the outcome. */
    private final ChangeQueue queue = new ChangeQueue(1);

    private final InFlight lists = new InFlight(1);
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
        page(call, Views.NAMES_PAGE, page -> {
            lists.end(call.account());
            page.answerNames(call, entry -> entry.config().name());
        });
    }

    private void list(ApiCall call) throws InvalidJsonException {
        page(call, Views.LIST_PAGE, page -> {
            List<String> names =
                    page.streams().stream().map(entry -> entry.config().name()).toList();
            LocalInfos.gather(hosts, call.account().name(), names, found -> {
                lists.end(call.account());
                ObjectNode fields = page.fields();
                fields.putArray("streams").addAll(found.values());
                Responder.ok(call, "stream_list_response", fields);
            });
        });
    }

    private void page(ApiCall call, int limit, Consumer<StreamPage<StreamDirectory.Entry>> done)
            throws InvalidJsonException {
        Requests.StreamsPaged request = Calls.optional(call, Requests.StreamsPaged.class, strict);
        HostedAccount account = call.account();
        lists.begin(account);
        StreamPage.find(
                call,
                request,
                limit,
                account.context().shared().directory().entries().iterator(),
                StreamDirectory.Entry::config,
                done);
    }

    @Override
    public void catchUp(Consumer<Boolean> done) {
        done.accept(hosts.groups().solo().leading());
    }

    @Override
    public StreamConfig streamFor(String account, String subject) {
        StreamDirectory directory = hosts.accounts().get(account).directory();
        String name = directory.overlapping(subject, "");
        StreamDirectory.Entry entry = name == null ? null : directory.get(name);
        return entry == null ? null : entry.config();
    }

    @Override
    public RestoreTarget restore(ApiCall call, StreamConfig asked) {
        ListRules lists = RequestBodies.restoreRules(call);
        return new RestoredAlone(
                limits, queue, call.account(), StreamAdmission.forRestore(call.account(), asked, lists), lists);
    }

    /** As above, for a stream that this node has kept and whose configuration has been checked. */
    public RestoreTarget restore(HostedAccount account, StreamConfig config) {
        return new RestoredAlone(limits, queue, account, config, ListRules.KEPT);
    }

    /** Answers the system account's requests until the subscription is closed. Any thread. */
    public InternalSubscription serveSystem(InternalClient system) {
        InternalSubscription purges = new AccountPurge(hosts, queue, system).serve();
        InternalSubscription archives = ArchiveRequests.serve(hosts, system);
        InternalSubscription stores = StoreRequests.serve(hosts, system);
        return () -> {
            purges.close();
            stores.close();
            archives.close();
        };
    }
}
