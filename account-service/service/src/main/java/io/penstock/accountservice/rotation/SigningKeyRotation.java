package io.penstock.accountservice.rotation;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.OperatorBootstrap;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.operator.OwnAccounts;
import io.penstock.accountservice.operator.SystemAccount;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.DeviceRecords;
import io.penstock.accountservice.store.OperatorEntity;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.accountservice.sync.DeviceSync;
import io.penstock.accountservice.sync.Pushes;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.DeviceRecord;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Switches to a standby key of the operator, signs all accounts with it, and replaces the previous key. */
@ApplicationScoped
public class SigningKeyRotation {
    private final OperatorKeys operatorKeys;
    private final OwnAccounts ownAccounts;
    private final OperatorBootstrap bootstrap;
    private final Accounts accounts;
    private final Pushes pushes;
    private final DeviceRecords records;
    private final DeviceSync devices;
    private final AuditLog audit;

    SigningKeyRotation(
            OperatorKeys operatorKeys,
            OwnAccounts ownAccounts,
            OperatorBootstrap bootstrap,
            Accounts accounts,
            Pushes pushes,
            DeviceRecords records,
            DeviceSync devices,
            AuditLog audit) {
        this.operatorKeys = operatorKeys;
        this.ownAccounts = ownAccounts;
        this.bootstrap = bootstrap;
        this.accounts = accounts;
        this.pushes = pushes;
        this.records = records;
        this.devices = devices;
        this.audit = audit;
    }

    /**
     * @param previous the key that is yet to be retired; null outside a rotation
     * @param accountsLeft those that the nodes have not confirmed under the active key; 0 outside a rotation
     */
    public record State(String active, String previous, List<String> standby, long accountsLeft) {}

    /** @param nextAfter where the next slice begins; null after the last one */
    public record Slice(int signed, List<Pushes.Failure> failed, String nextAfter) {}

    public State state() {
        return Transaction.call(() -> {
            String active = operatorKeys.activeKey();
            String previous = previousKey();
            List<String> standby = operatorKeys.signingKeys().stream()
                    .filter(key -> !key.equals(active) && !key.equals(previous))
                    .toList();
            return new State(active, previous, standby, previous == null ? 0 : accountsLeft());
        });
    }

    /** Makes the oldest standby key the active one. Nothing happens if {@code from} is no longer active. */
    public void switchFrom(Statement statement, String from) {
        Optional<String> probe = Transaction.call(() -> {
            OperatorEntity operator = operatorKeys.operator();
            if (!maySwitchFrom(from)) {
                return Optional.empty();
            }
            // With the stored token's time, the reconciler can put the stored token back if the switch does not happen.
            AccountClaims metering = StoredTokens.account(operator.meteringAccountJwt, "metering");
            return Optional.of(operatorKeys.signAccount(
                    metering, next(operator), metering.registered().issuedAt()));
        });
        if (probe.isEmpty()) {
            return;
        }
        refuse(
                pushes.token(probe.get()),
                "not every node takes a token of the standby key, so the key stays; nodes need the current operator.conf");
        Transaction.run(() -> {
            OperatorEntity operator = operatorKeys.lock();
            if (maySwitchFrom(from)) {
                operator.previousSigningKey = operator.activeSigningKey;
                operator.activeSigningKey = next(operator);
                ownAccounts.refresh(statement);
                audit.append(
                        statement,
                        "operator.signing_key_switched",
                        SystemAccount.OWNER,
                        Map.of("from", from, "to", operatorKeys.activeKey()));
            }
        });
        // A failure shows when the previous key is to be retired, which pushes them again.
        List<String> _ = pushes.ownAccounts();
    }

    private boolean maySwitchFrom(String from) {
        if (!operatorKeys.activeKey().equals(from)) {
            return false;
        }
        if (previousKey() != null) {
            throw ProblemException.of(
                    409, "rotation_unfinished", "the key " + previousKey() + " must be retired first");
        }
        return true;
    }

    /** Signs and pushes the next accounts, then device records, that are not confirmed under the active key. */
    public Slice signAfter(String after) {
        if (DeviceRecord.isKey(after)) {
            List<String> keys = recordsAfter(after);
            return new Slice(0, devices.push(keys), keys.size() < Pushes.SLICE ? null : keys.getLast());
        }
        List<String> ids = Transaction.call(() ->
                accounts.notConfirmedUnder(operatorKeys.activeKey(), after).range(0, Pushes.SLICE - 1).list().stream()
                        .map(account -> account.accountId)
                        .toList());
        List<Pushes.Failure> failed = pushes.accounts(ids);
        if (ids.size() == Pushes.SLICE) {
            return new Slice(ids.size() - failed.size(), failed, ids.getLast());
        }
        boolean recordsLeft = !recordsAfter(DeviceRecord.KEY_PREFIX).isEmpty();
        return new Slice(ids.size() - failed.size(), failed, recordsLeft ? DeviceRecord.KEY_PREFIX : null);
    }

    private List<String> recordsAfter(String key) {
        return Transaction.call(() -> records.notConfirmedUnder(operatorKeys.activeKey(), key, Pushes.SLICE));
    }

    /**
     * Destroys the previous key and lists a new standby key in the operator's token. Nothing happens if {@code key} is not
     * the previous key.
     *
     * @param force whether accounts that the nodes have not confirmed may be left behind
     */
    public void retire(Statement statement, String key, boolean force) {
        if (!force) {
            refuse(pushes.ownAccounts(), "not every node has the system account under the active key");
        }
        Transaction.run(() -> {
            OperatorEntity operator = operatorKeys.lock();
            if (!key.equals(previousKey())) {
                return;
            }
            long left = accountsLeft();
            if (left > 0 && !force) {
                throw ProblemException.of(
                        409,
                        "accounts_left",
                        "the nodes have not confirmed " + left + " accounts under the active key");
            }
            operatorKeys.replace(operator.previousSigningKey);
            String standby = previousKey();
            operator.previousSigningKey = null;
            audit.append(
                    statement,
                    "operator.signing_key_retired",
                    SystemAccount.OWNER,
                    Map.of("retired", key, "standby", standby, "accounts_left", left));
        });
        Transaction.run(operatorKeys::destroyReplaced);
        bootstrap.writeFiles();
    }

    private long accountsLeft() {
        String active = operatorKeys.activeKey();
        // An account that is left for both reasons counts twice.
        return accounts.notConfirmedUnder(active, "").count() + records.countAccountsNotConfirmedUnder(active);
    }

    private String previousKey() {
        Integer number = operatorKeys.operator().previousSigningKey;
        return number == null ? null : operatorKeys.signingKeys().get(number - 1);
    }

    private static int next(OperatorEntity operator) {
        return operator.activeSigningKey % OperatorKeys.SIGNING_KEYS + 1;
    }

    private static void refuse(List<String> errors, String what) {
        if (!errors.isEmpty()) {
            throw ProblemException.of(409, "nodes_behind", what + " (" + String.join("; ", errors) + ")");
        }
    }
}
