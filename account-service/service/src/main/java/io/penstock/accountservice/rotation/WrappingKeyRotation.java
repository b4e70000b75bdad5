package io.penstock.accountservice.rotation;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.Custody;
import io.penstock.accountservice.custody.DataKeys;
import io.penstock.accountservice.custody.VaultAwayException;
import io.penstock.accountservice.custody.VaultException;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.accountservice.replica.Replicas;
import io.penstock.accountservice.store.Locks;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Wraps the owners' data keys with the preferred wrapping key, a slice at a time. */
@ApplicationScoped
public class WrappingKeyRotation {
    private static final int SLICE = 50;

    private final Custody custody;
    private final Replicas replicas;
    private final Locks locks;
    private final AuditLog audit;
    private final Clock clock;

    WrappingKeyRotation(Custody custody, Replicas replicas, Locks locks, AuditLog audit, Clock clock) {
        this.custody = custody;
        this.replicas = replicas;
        this.locks = locks;
        this.audit = audit;
        this.clock = clock;
    }

    public record Failure(String owner, String error) {}

    /** @param nextAfter where the next slice begins; null after the last one */
    public record Slice(String wrappingKey, int rewrapped, List<Failure> failed, String nextAfter) {}

    /** Handles the owners that sort after this one. Those that have the newest key already are left alone. */
    public Slice rewrapAfter(Statement statement, String after) {
        DataKeys dataKeys = custody.dataKeys();
        if (after.isEmpty()) {
            // The operator may have changed the key file a moment ago.
            custody.refresh(clock.instant());
            Transaction.run(replicas::report);
        }
        String target = dataKeys.newestVersion();
        boolean switched = Transaction.call(() -> switchTo(statement, target));
        return Transaction.call(() -> {
            locks.exclusive("rewrap");
            List<String> owners = custody.store().owners(after, SLICE);
            List<Failure> failed = new ArrayList<>();
            int rewrapped = 0;
            for (String owner : owners) {
                try {
                    if (dataKeys.wrappedWith(owner)
                            .filter(key -> !key.equals(target))
                            .isPresent()) {
                        dataKeys.rewrap(owner);
                        rewrapped++;
                    }
                } catch (VaultAwayException e) {
                    throw e;
                } catch (VaultException e) {
                    failed.add(new Failure(owner, e.getMessage()));
                }
            }
            if (rewrapped > 0) {
                audit.append(
                        statement,
                        "data_keys.rewrapped",
                        SystemAccount.OWNER,
                        Map.of("wrapping_key", target, "count", rewrapped));
            }
            return new Slice(
                    target, rewrapped + (switched ? 1 : 0), failed, owners.size() < SLICE ? null : owners.getLast());
        });
    }

    /** Wraps the operator's data key first, which makes the target the key for new data keys on all replicas. */
    private boolean switchTo(Statement statement, String target) {
        // A replica that starts now is either seen below, or checks its keys after this change.
        locks.exclusive(Locks.START);
        DataKeys dataKeys = custody.dataKeys();
        String preferred = dataKeys.wrappingKeyIds().getFirst();
        for (Replicas.Replica replica : replicas.alive()) {
            if (!replica.wrappingKeys().getFirst().equals(preferred)) {
                throw ProblemException.of(
                        409,
                        "replicas_differ",
                        "the replica %s prefers the wrapping key %s, and this one %s: give all the same keys"
                                .formatted(
                                        replica.host(), replica.wrappingKeys().getFirst(), preferred));
            }
        }
        String before = dataKeys.wrappedWith(DataKeys.OPERATOR).orElseThrow();
        if (before.equals(target)) {
            return false;
        }
        locks.exclusive(Locks.WRAPPING_KEY);
        dataKeys.rewrap(DataKeys.OPERATOR);
        audit.append(statement, "wrapping_key.switched", SystemAccount.OWNER, Map.of("from", before, "to", target));
        return true;
    }

    /** How many data keys each wrapping key protects. */
    public Map<String, Long> census() {
        Map<String, Long> counts = new TreeMap<>();
        for (String owner : custody.store().owners("", Integer.MAX_VALUE)) {
            custody.dataKeys().wrappedWith(owner).ifPresent(key -> counts.merge(key, 1L, Long::sum));
        }
        return counts;
    }
}
