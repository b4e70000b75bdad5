package io.penstock.controlplane.people.desk;

import io.penstock.controlplane.commerce.staff.ApprovalWanted;
import io.penstock.controlplane.people.identity.UserDirectory;
import io.penstock.controlplane.platform.mail.MailQueue;
import io.penstock.controlplane.platform.mail.Mails;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.RequestInfo;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import org.jboss.logging.Logger;

/** Tells the other staff members that something waits for their approval. */
@ApplicationScoped
class ApprovalMails {
    private static final Logger LOG = Logger.getLogger(ApprovalMails.class);

    private final People people;
    private final UserDirectory directory;
    private final Tenancy tenancy;
    private final MailQueue queue;
    private final Mails mails;
    private final RequestInfo request;

    ApprovalMails(
            People people,
            UserDirectory directory,
            Tenancy tenancy,
            MailQueue queue,
            Mails mails,
            RequestInfo request) {
        this.people = people;
        this.directory = directory;
        this.tenancy = tenancy;
        this.queue = queue;
        this.mails = mails;
        this.request = request;
    }

    /** The action is stored and listed already, so a mail that cannot be queued does not fail it. */
    void wanted(@Observes ApprovalWanted event) {
        Principal asker = request.principal();
        String text =
                "%s waits for a second staff member.\n\n%s\n".formatted(event.what(), mails.link("/staff/approvals"));
        for (Principal other : people.seenAsStaff()) {
            try {
                if (!other.userId().equals(asker.userId()) && directory.isStaff(other.sub())) {
                    tenancy.asUser(other, () -> {
                        queue.toPerson(other, "Something waits for your approval in Penstock", text);
                        return null;
                    });
                }
            } catch (RuntimeException failed) {
                LOG.warnf("no mail about an approval for %s: %s", other.userId(), failed);
            }
        }
    }
}
