package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.accountservice.AccountService.ClientChange;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.web.ApiJson;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/**
 * Carries what NATS clients changed from account-service to the audit log. A change is acknowledged after it is written, so a crash
 * or a second control plane brings it again, and the log takes it once.
 */
@ApplicationScoped
class ClientChanges {
    private static final Logger LOG = Logger.getLogger(ClientChanges.class);

    /** Pages of changes in one round. */
    private static final int MOST_PAGES = 10;

    /** The API's words for what the broker calls the changes of a stream or consumer. */
    private static final Map<String, String> VERBS = Map.of(
            "create", "created",
            "update", "updated",
            "delete", "deleted",
            "purge", "purged",
            "restore", "restored_from_backup");

    private static final Set<String> OPENING = Set.of("stream.create", "stream.restore");

    /** A create counts too, because the event of the delete before it may have been dropped. */
    private static final Set<String> FREEING = Set.of("stream.delete", "stream.create");

    private final AccountService accountService;
    private final Tenancy tenancy;
    private final Locator locator;
    private final Audit audit;
    private final Event<StreamOpened> opened;
    private final Ids ids;
    private final Trash trash;
    private volatile boolean failing;

    ClientChanges(
            AccountService accountService,
            Tenancy tenancy,
            Locator locator,
            Audit audit,
            Ids ids,
            Trash trash,
            Event<StreamOpened> opened) {
        this.accountService = accountService;
        this.tenancy = tenancy;
        this.locator = locator;
        this.audit = audit;
        this.ids = ids;
        this.trash = trash;
        this.opened = opened;
    }

    @Scheduled(every = "${penstock.client-changes.every:2s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        try {
            int pages = 0;
            while (pages < MOST_PAGES && carryPage()) {
                pages++;
            }
            failing = false;
        } catch (RuntimeException failed) {
            if (!failing) {
                LOG.warnf(
                        "cannot fetch audit events of clients from account-service, will retry: %s", failed.toString());
            }
            failing = true;
        }
    }

    /** Returns whether anything was written. An account that fails does not hold up the others of the page. */
    private boolean carryPage() {
        Reason why = new Reason("system:client-changes", "client_changes.read", ids.next("req"));
        List<String> done = new ArrayList<>();
        accountService.clientChanges(why).stream()
                .collect(Collectors.groupingBy(ClientChange::accountId))
                .forEach((account, changes) -> {
                    try {
                        write(account, changes);
                        announceNewStreams(account, changes);
                        changes.forEach(change -> done.add(change.id()));
                    } catch (RuntimeException failed) {
                        LOG.warnf("changes of clients of %s are not written yet: %s", account, failed.toString());
                    }
                });
        if (!done.isEmpty()) {
            accountService.acknowledgeClientChanges(why, done);
        }
        return !done.isEmpty();
    }

    /** Writes nothing for an account that has been purged. */
    private void write(String account, List<ClientChange> changes) {
        tenancy.worker(() -> locator.organizationOfAccount(account)).ifPresent(org -> {
            tenancy.runAs(org, scope -> {
                changes.forEach(change -> audit.byClient(scope, client(change), action(change)));
                return null;
            });
            streamsOf(changes, FREEING).forEach(stream -> {
                trash.forgetIfGone(org, account, stream);
                trash.announceRemoval(account, stream);
            });
        });
    }

    private void announceNewStreams(String account, List<ClientChange> changes) {
        streamsOf(changes, OPENING).forEach(stream -> opened.fire(new StreamOpened(account, stream, false)));
    }

    private static List<String> streamsOf(List<ClientChange> changes, Set<String> actions) {
        return changes.stream()
                .filter(change -> change.errorCode() == 0 && change.dropped() == 0 && actions.contains(change.action()))
                .map(ClientChange::stream)
                .distinct()
                .toList();
    }

    private static Audit.Client client(ClientChange change) {
        String name = change.userName().isEmpty() ? change.user() : change.userName();
        if (change.login() != null && !change.login().isEmpty()) {
            // The tenant's JWT can carry the name and key of an issued user.
            name += "callout".equals(change.login()) ? " (auth callout)" : " (own signing key)";
        }
        return new Audit.Client(
                change.user(),
                name.isEmpty() ? "NATS clients" : name,
                change.host().isEmpty() ? null : change.host(),
                change.clientName().isEmpty() ? null : change.clientName());
    }

    private static Audit.ClientAction action(ClientChange change) {
        Map<String, Object> details = new HashMap<>();
        details.put("occurred_at", ApiJson.format(change.time()));
        if (change.dropped() > 0) {
            details.put("count", change.dropped());
            return new Audit.ClientAction(
                    change.id(), "client_changes.dropped", "/v1/accounts/" + change.accountId(), true, details);
        }
        if (change.errorCode() != 0) {
            details.put("err_code", change.errorCode());
            details.put("description", change.error());
        }
        String verb = change.action().substring(change.action().indexOf('.') + 1);
        String done = VERBS.getOrDefault(verb, verb);
        StreamKind kind = StreamKind.of(change.stream());
        String stream = StreamKind.STREAM.path(change.accountId(), change.stream());
        String action;
        String resource = stream;
        if (!change.consumer().isEmpty()) {
            action = "consumer." + done;
            resource = stream + "/consumers/" + Names.inPath(change.consumer());
        } else if (verb.equals("message_delete")) {
            action = "message.deleted";
        } else if (verb.equals("purge")) {
            // For a bucket, `purged` in the API means that a deleted one is gone for good.
            action = "stream.purged";
        } else {
            action = kind.noun() + "." + done;
            resource = kind.path(change.accountId(), change.stream());
        }
        return new Audit.ClientAction(change.id(), action, resource, change.errorCode() == 0, details);
    }
}
