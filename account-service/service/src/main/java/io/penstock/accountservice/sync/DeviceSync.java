package io.penstock.accountservice.sync;

import io.penstock.accountservice.account.OpenRegions;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.DeviceRecords;
import io.penstock.accountservice.store.IssuanceEntity;
import io.penstock.accountservice.store.Issuances;
import io.penstock.claims.ClaimsDigest;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.Registered;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jboss.logging.Logger;

/** Signs device records and pushes them to the nodes. Pushes may overlap, since a node keeps the later JWT. */
@ApplicationScoped
public class DeviceSync {
    private static final Logger LOG = Logger.getLogger(DeviceSync.class);
    private static final int BATCH = 20;
    private static final int PAGE = 1000;
    private static final long RETRY_SECONDS = 10;

    /** Records taken by a replica that died are due again after this time. */
    private static final long LEASE_SECONDS = 60;

    private final DeviceRecords records;
    private final Accounts accounts;
    private final Issuances issuances;
    private final OperatorKeys operator;
    private final SystemConnections system;
    private final OpenRegions regions;
    private final ServiceConfig config;
    private final Clock clock;

    DeviceSync(
            DeviceRecords records,
            Accounts accounts,
            Issuances issuances,
            OperatorKeys operator,
            SystemConnections system,
            OpenRegions regions,
            ServiceConfig config,
            Clock clock) {
        this.records = records;
        this.accounts = accounts;
        this.issuances = issuances;
        this.operator = operator;
        this.system = system;
        this.regions = regions;
        this.config = config;
        this.clock = clock;
    }

    private record Signed(String accountId, String jwt, List<String> open) {}

    /** Pushes a device's changed records, and waits a little for that. */
    public void pushAndWait(String accountId, String userId) {
        Thread pushing = Thread.ofVirtual().name("device-push").start(() -> {
            try {
                pushAll(Transaction.call(() -> records.unpushed(accountId, userId)));
            } catch (RuntimeException e) {
                LOG.warnf("account %s: a device record is pushed later: %s", accountId, e.getMessage());
            }
        });
        try {
            boolean _ = pushing.join(config.sync().requestWait());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Pushes the records that are due, until none is left or a push fails. */
    void pushDue() {
        while (!system.connected().isEmpty()) {
            List<String> due = Transaction.call(() -> records.takeDue(now(), now() + LEASE_SECONDS, BATCH));
            if (due.isEmpty() || !pushAll(due)) {
                return;
            }
        }
    }

    private boolean pushAll(List<String> keys) {
        List<Pushes.Failure> failures = push(keys);
        if (!failures.isEmpty()) {
            LOG.warnf("%d device records are pushed again later: %s", failures.size(), failures.getFirst());
        }
        return failures.isEmpty();
    }

    /** Returns the pushes that failed, which are tried again later. */
    public List<Pushes.Failure> push(List<String> keys) {
        return keys.stream().flatMap(key -> push(key).stream()).toList();
    }

    private Optional<Pushes.Failure> push(String key) {
        Signed signed = Transaction.call(
                () -> records.lock(key).map(row -> sign(key, row)).orElse(null));
        if (signed == null) {
            return Optional.empty();
        }
        Delivery delivery = Delivery.update(system.all(), signed.open(), key, signed.jwt());
        Transaction.run(() -> {
            if (delivery.failure().isEmpty()) {
                records.pushed(key, signed.jwt(), delivery.behind().isEmpty());
            } else {
                records.failed(key, signed.jwt(), now() + RETRY_SECONDS);
            }
        });
        return delivery.failure().map(reason -> new Pushes.Failure(signed.accountId(), reason));
    }

    private Signed sign(String key, DeviceRecords.Row row) {
        IssuanceEntity issuance = issuances.findById(row.issuanceId());
        AccountEntity account = accounts.findById(issuance.accountId);
        String jwt = row.jwt();
        if (jwt == null || !operator.activeKey().equals(row.signedBy())) {
            Registered registered = new Registered(
                    "",
                    row.expiresAt(),
                    "",
                    issuance.issuedAt,
                    issuance.signingPublicKey,
                    issuance.name,
                    0,
                    issuance.userPublicKey);
            UserClaims user = new UserClaims(
                    registered, 2, Issuances.tags(row.tags()), UserLimits.SCOPED, account.publicKey, Map.of());
            long issuedAt = Math.max(now(), row.jwtIat() + 1);
            jwt = operator.signAccount(new DeviceRecord(user, row.passwordHash()).toClaims(), issuedAt);
            records.signed(key, jwt, Tokens.hash(jwt), issuedAt, operator.activeKey());
        }
        return new Signed(account.accountId, jwt, regions.of(account));
    }

    /** Drops expired records, and queues those that another key than the active one signed. */
    void tidyUp() {
        Transaction.run(() -> {
            records.removeExpired(now());
            records.pushAgainUnlessSignedBy(operator.activeKey(), now());
        });
    }

    void addTo(ClaimsDigest digest) {
        forEachPage(page ->
                page.forEach(one -> digest.addHash(one.key(), HexFormat.of().parseHex(one.jwtHash()))));
    }

    /** Queues the records that a node may lack. */
    void repair(Predicate<String> differs) {
        forEachPage(page -> {
            List<String> keys =
                    page.stream().map(DeviceRecords.Signed::key).filter(differs).toList();
            Transaction.run(() -> records.pushAgain(keys, now()));
        });
    }

    private void forEachPage(Consumer<List<DeviceRecords.Signed>> action) {
        List<DeviceRecords.Signed> page = List.of();
        do {
            String after = page.isEmpty() ? "" : page.getLast().key();
            page = Transaction.call(() -> records.signedAfter(after, PAGE));
            action.accept(page);
        } while (page.size() == PAGE);
    }

    private long now() {
        return clock.instant().getEpochSecond();
    }
}
