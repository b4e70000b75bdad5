package io.penstock.accountservice.issue;

import io.penstock.accountservice.account.AccountLocks;
import io.penstock.accountservice.account.Specs;
import io.penstock.accountservice.account.TemplateSpec;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.DeviceRecords;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.IssuanceEntity;
import io.penstock.accountservice.store.Issuances;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.IssuedPassword;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** Makes the passwords of MQTT devices and other users, and changes devices' topics. The caller pushes the records. */
@ApplicationScoped
public class Devices {
    /** Every node holds all records, so an account's passwords are bounded by its connections. */
    static final int PASSWORDS_PER_CONNECTION = 4;

    static final int MIN_PASSWORDS = 1_000;
    static final int MAX_PASSWORDS = 100_000;

    /** The background pushes a record that its request has not pushed within this time. */
    private static final long PUSH_DELAY_SECONDS = 5;

    private final Accounts accounts;
    private final Issuances issuances;
    private final DeviceRecords records;
    private final Specs specs;
    private final AuditLog audit;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    Devices(Accounts accounts, Issuances issuances, DeviceRecords records, Specs specs, AuditLog audit, Clock clock) {
        this.accounts = accounts;
        this.issuances = issuances;
        this.records = records;
        this.specs = specs;
        this.audit = audit;
        this.clock = clock;
    }

    /**
     * @param tags the user's tags, of which only the topics count
     * @param version grows with each change, so that a late request cannot undo a later one
     */
    public record Topics(List<String> tags, Long version) {}

    /** Null if the group is not one of devices, or the account has too many. Call it with the account locked. */
    String newPassword(AccountEntity account, GroupEntity group, IssuanceEntity issuance) {
        TemplateSpec template = specs.of(group);
        if (!Boolean.TRUE.equals(template.bearer())
                || template.publish() == null
                || !DeviceRecord.readsTopics(template.publish().allow())
                || records.count(account.accountId) >= maxPasswords(account)) {
            return null;
        }
        String password = DeviceRecord.newPassword(random);
        records.add(key(account, issuance), issuance, DeviceRecord.hash(password), dueAt());
        return password;
    }

    /** Makes a password that works in any group. Call it with the account locked. */
    String issuePassword(AccountEntity account, IssuanceEntity issuance) {
        // A leaked password must be replaceable at the limit.
        long most = maxPasswords(account) * (records.hasPassword(account.accountId, issuance.userId) ? 2 : 1);
        if (records.count(account.accountId) >= most) {
            throw ProblemException.of(
                    409,
                    "too_many_credentials",
                    "the account has reached its limit of " + most + " passwords, which includes those of devices,"
                            + " and revoked ones until they expire; issue a credentials file instead");
        }
        String password = IssuedPassword.generate(random);
        records.add(key(account, issuance), issuance, DeviceRecord.hash(password), dueAt());
        return password;
    }

    /** Applies the topics to every credential of the user that has not expired. */
    public void setTopics(Statement statement, String accountId, String userId, Topics topics) {
        if (topics == null || topics.tags() == null || topics.version() == null || topics.version() < 0) {
            throw ProblemException.invalid("tags and version must be given");
        }
        IssueService.checkTags(topics.tags());
        Transaction.run(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            long before = records.count(accountId);
            boolean changed = false;
            for (IssuanceEntity issuance :
                    issuances.unexpired(accountId, userId, clock.instant().getEpochSecond())) {
                String key = key(account, issuance);
                List<String> tags = DeviceRecord.withTopics(Issuances.tags(issuance.tags), topics.tags());
                records.add(key, issuance, "", dueAt());
                changed |= records.setTags(key, String.join(",", tags), topics.version(), dueAt());
            }
            // Credentials without a short password get their record here, with as much room again.
            long most = 2 * maxPasswords(account);
            if (records.count(accountId) > Math.max(before, most)) {
                throw ProblemException.invalid("the account's devices have more than " + most
                        + " credentials that have not expired; give this device a new password to apply its topics");
            }
            if (changed) {
                audit.append(
                        statement,
                        "device.topics_changed",
                        accountId,
                        Map.of("user_id", userId, "version", topics.version()));
            }
        });
    }

    private long maxPasswords(AccountEntity account) {
        Long connections = specs.of(account).limits().connections();
        return connections == null || connections < 0 || connections > MAX_PASSWORDS
                ? MAX_PASSWORDS
                : Math.clamp(PASSWORDS_PER_CONNECTION * connections, MIN_PASSWORDS, MAX_PASSWORDS);
    }

    private long dueAt() {
        return clock.instant().getEpochSecond() + PUSH_DELAY_SECONDS;
    }

    private static String key(AccountEntity account, IssuanceEntity issuance) {
        return DeviceRecord.key(account.publicKey, issuance.userPublicKey, issuance.issuedAt);
    }
}
