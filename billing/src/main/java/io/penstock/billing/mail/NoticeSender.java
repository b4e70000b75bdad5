package io.penstock.billing.mail;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.store.Transactions;
import io.penstock.support.job.Backoff;
import io.penstock.support.job.JobTable;
import io.penstock.support.sql.Sql;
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
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(30), Duration.ofHours(1));
    private static final JobTable JOBS = new JobTable("notice", "org_id, key, recipient", "next_at", "attempts", RETRY);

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

    private Optional<Due> take() {
        return sql.first(
                JOBS.take("now()"),
                row -> new Due(
                        row.getString("org_id"),
                        row.getString("key"),
                        row.getString("recipient"),
                        row.getString("subject"),
                        row.getString("body"),
                        row.getInt("attempts")));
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
