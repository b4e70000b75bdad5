package io.penstock.billing.mail;

import io.penstock.billing.clock.BillingClock;
import io.penstock.support.sql.Sql;
import io.penstock.billing.store.Transactions;
import io.quarkus.mailer.Mail;
import io.quarkus.mailer.reactive.ReactiveMailer;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.mutiny.Uni;
import io.vertx.core.Vertx;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Sends queued mails, at least once each. A failed mail is tried again with pauses that grow to an hour. */
@ApplicationScoped
public class NoticeSender {
    private static final Logger LOG = Logger.getLogger(NoticeSender.class);
    private static final int MAX_PER_ROUND = 500;
    private static final int MAX_ATTEMPTS = 80;
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(15);

    /** How long a mail's key prevents a second one. */
    private static final Duration RETENTION = Duration.ofDays(400);

    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final ReactiveMailer mailer;
    private final Vertx vertx;

    private record Due(String orgId, String key, String recipient, String subject, String body, int attempts) {}

    NoticeSender(Transactions transactions, Sql sql, BillingClock clock, ReactiveMailer mailer, Vertx vertx) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.mailer = mailer;
        this.vertx = vertx;
    }

    @Scheduled(every = "2s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void round() {
        for (int i = 0; i < MAX_PER_ROUND; i++) {
            Optional<Due> due = transactions.worker(this::take);
            if (due.isEmpty()) {
                return;
            }
            deliver(due.get());
        }
    }

    @Scheduled(every = "1h", delayed = "5m")
    void removeOld() {
        transactions.worker(() -> sql.update(
                "delete from notice where created_at < ? and next_at is null",
                clock.now().minus(RETENTION)));
    }

    /** Schedules the next attempt first, which also hides the mail from other processes. */
    private Optional<Due> take() {
        return sql.first(
                """
                update notice set attempts = attempts + 1,
                       next_at = now() + least(interval '30 seconds' * (1 << least(attempts, 7)), interval '1 hour')
                where (org_id, key, recipient) = (select org_id, key, recipient from notice where next_at <= now()
                                                  order by next_at limit 1 for update skip locked)
                returning org_id, key, recipient, subject, body, attempts
                """,
                row -> new Due(
                        row.getString(1),
                        row.getString(2),
                        row.getString(3),
                        row.getString(4),
                        row.getString(5),
                        row.getInt(6)));
    }

    private void deliver(Due due) {
        try {
            // Off the event loop, the SMTP client can miss the server's greeting and wait for ever.
            Uni.createFrom()
                    .deferred(() -> mailer.send(Mail.withText(due.recipient(), due.subject(), due.body())))
                    .runSubscriptionOn(task -> vertx.getOrCreateContext().runOnContext(ignored -> task.run()))
                    .await()
                    .atMost(SEND_TIMEOUT);
        } catch (RuntimeException failed) {
            LOG.warnf(
                    "mail %s of %s was not sent, attempt %d of %d: %s",
                    due.key(), due.orgId(), due.attempts(), MAX_ATTEMPTS, failed.toString());
            if (due.attempts() < MAX_ATTEMPTS) {
                return;
            }
        }
        transactions.worker(() -> sql.update(
                "update notice set next_at = null where org_id = ? and key = ? and recipient = ?",
                due.orgId(),
                due.key(),
                due.recipient()));
    }
}
