package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.monitoring.history.Sampled;
import io.penstock.controlplane.monitoring.history.Samples;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/** Checks an account after each of its samples, after actions that may end a finding, and on request. */
@ApplicationScoped
class Advisor {
    private static final Logger LOG = Logger.getLogger(Advisor.class);

    private static final Set<String> REMEDIES = Set.of(
            "consumer.reset",
            "consumer.paused",
            "consumer.resumed",
            "consumer.deleted",
            "dead_letters.redriven",
            "dead_letters.discarded");

    /** Lets an action take effect, and lets a series of actions share one check. */
    private static final Duration RECHECK_DELAY = Duration.ofSeconds(2);

    private final Tenancy tenancy;
    private final AccountRepository accounts;
    private final AdvisorStates states;
    private final FactsReader reader;
    private final Samples samples;
    private final Event<Reviewed> reviewed;
    private final Clock clock;
    private final Audit audit;
    private final Background background;
    private final Set<String> awaitingRecheck = ConcurrentHashMap.newKeySet();

    /** The accounts that this process is checking on request. */
    private final Map<String, CompletableFuture<Void>> checking = new ConcurrentHashMap<>();

    Advisor(
            Tenancy tenancy,
            AccountRepository accounts,
            AdvisorStates states,
            FactsReader reader,
            Samples samples,
            Event<Reviewed> reviewed,
            Clock clock,
            Audit audit,
            Background background) {
        this.tenancy = tenancy;
        this.accounts = accounts;
        this.states = states;
        this.reader = reader;
        this.samples = samples;
        this.reviewed = reviewed;
        this.clock = clock;
        this.audit = audit;
        this.background = background;
    }

    void sampled(@Observes Sampled event) {
        try {
            review(event.orgId(), event.sample());
        } catch (RuntimeException failed) {
            LOG.warnf(failed, "the advisor could not check %s", event.sample().accountId());
        }
    }

    void changed(@Observes BrokerAudit.Changed event) {
        if (REMEDIES.contains(event.action()) && awaitingRecheck.add(event.accountId())) {
            background.run("a check after " + event.action(), () -> recheck(event.orgId(), event.accountId()));
        }
    }

    private void recheck(String orgId, String accountId) {
        LockSupport.parkNanos(RECHECK_DELAY.toNanos());
        awaitingRecheck.remove(accountId);
        try {
            if (!Thread.currentThread().isInterrupted() && hasDeliveryFindings(orgId, accountId)) {
                check(orgId, accountId);
            }
        } catch (ProblemException unavailable) {
            LOG.debugf(unavailable, "%s is checked with its next sample", accountId);
        }
    }

    private boolean hasDeliveryFindings(String orgId, String accountId) {
        return tenancy.runAs(orgId, _ -> states.entries(states.read(accountId))).stream()
                .map(Review.Entry::finding)
                .anyMatch(finding -> finding.target().type() == Target.Type.CONSUMER
                        || finding.kind() == FindingKind.DEAD_LETTERS_WAITING);
    }

    /** Reads the broker now. Requests for one account take turns, and those that waited together share one reading. */
    void check(String orgId, String accountId) {
        CompletableFuture<Void> earlier = checking.get(accountId);
        if (earlier != null) {
            earlier.exceptionally(_ -> null).join();
        }
        CompletableFuture<Void> own = new CompletableFuture<>();
        CompletableFuture<Void> shared = checking.putIfAbsent(accountId, own);
        if (shared == null) {
            run(orgId, accountId, own);
        }
        try {
            Objects.requireNonNullElse(shared, own).join();
        } catch (java.util.concurrent.CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    private void run(String orgId, String accountId, CompletableFuture<Void> result) {
        try {
            try {
                review(orgId, samples.fresh(orgId, accountId));
            } finally {
                checking.remove(accountId);
            }
            result.complete(null);
        } catch (RuntimeException | Error failed) {
            result.completeExceptionally(failed);
        }
    }

    /** Removes a finding that was just fixed, and keeps a sample from before the fix from bringing it back. */
    void fixed(Scope scope, String accountId, Finding finding, Fix fix) {
        AdvisorStateEntity row = states.lock(scope, accountId);
        row.checkedAt = clock.instant();
        states.store(row, states.review(row).without(finding, row.checkedAt));
        audit.success(scope, "finding.fixed", finding.path(accountId), finding.auditDetails(Map.of("fix", fix.id())));
    }

    private void review(String orgId, Sample sample) {
        Facts facts = reader.read(orgId, sample);
        tenancy.runAs(orgId, scope -> {
            AdvisorStateEntity row = states.lock(scope, sample.accountId());
            if (row.checkedAt != null && sample.time().isBefore(row.checkedAt)) {
                return null;
            }
            Thresholds thresholds = Thresholds.of(states.settings(row));
            Review review = states.review(row).next(facts, thresholds);
            if (new IncidentRules(facts, thresholds).needsWatching()) {
                samples.wakeInTransaction(sample.accountId());
            }
            states.store(row, review);
            row.checkedAt = sample.time();
            row.complete = facts.isComplete();
            row.omitted = Math.max(0, review.entries().size() - AdvisorStates.MAX_FINDINGS);
            reviewed.fire(
                    new Reviewed(scope, accounts.any(scope, sample.accountId()), facts.index(), review.entries()));
            return null;
        });
    }
}
