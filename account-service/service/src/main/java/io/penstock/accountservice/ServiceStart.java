package io.penstock.accountservice;

import io.nats.client.Message;
import io.penstock.accountservice.account.RevocationJournal;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.changes.ChangeIntake;
import io.penstock.accountservice.issue.ConnectionEvidence;
import io.penstock.accountservice.replica.KeyWatch;
import io.penstock.accountservice.sync.Reconciler;
import io.penstock.accountservice.sync.SystemConnections;
import io.penstock.support.sql.Transaction;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.Optional;
import org.eclipse.microprofile.health.Readiness;
import org.jboss.logging.Logger;

/** What happens at start, in this order: keys and files, what a restored database forgot, the nodes, the rounds. */
@ApplicationScoped
class ServiceStart {
    private static final Logger LOG = Logger.getLogger(ServiceStart.class);

    private final KeyWatch keys;
    private final RevocationJournal revocations;
    private final AuditLog audit;
    private final SystemConnections system;
    private final Reconciler reconciler;
    private final ConnectionEvidence evidence;
    private final ChangeIntake changes;

    ServiceStart(
            @Readiness KeyWatch keys,
            RevocationJournal revocations,
            AuditLog audit,
            SystemConnections system,
            Reconciler reconciler,
            ConnectionEvidence evidence,
            ChangeIntake changes) {
        this.keys = keys;
        this.revocations = revocations;
        this.audit = audit;
        this.system = system;
        this.reconciler = reconciler;
        this.evidence = evidence;
        this.changes = changes;
    }

    void start(@Observes StartupEvent event) {
        keys.start(this::serve);
    }

    private void serve() {
        int _ = revocations.reconcile();
        evidence.start();
        changes.start(system::confirmAuditEvents);
        system.start(reconciler::compare, this::event);
        reconciler.start();
        Thread.ofPlatform().daemon().name("audit-check").start(this::checkAudit);
    }

    private void event(Message message) {
        if (message.getSubject().endsWith(".JS.AUDIT")) {
            changes.accept(message.getSubject(), message.getData());
        } else if (message.getReplyTo() == null || !message.getReplyTo().startsWith("_INBOX._penstock.")) {
            // Events with that reply subject are about management connections, which the ledger does not list.
            evidence.accept(message.getSubject(), message.getData());
        }
    }

    private void checkAudit() {
        Optional<String> broken = Transaction.call(audit::firstBreak);
        broken.ifPresent(what -> LOG.errorf("the audit chain is broken: %s", what));
    }
}
