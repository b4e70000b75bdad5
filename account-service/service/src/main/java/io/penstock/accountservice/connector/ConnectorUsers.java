package io.penstock.accountservice.connector;

import io.penstock.accountservice.account.ConnectorGroup;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.KeyVersionEntity;
import io.penstock.accountservice.store.Revocations;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Issues the NATS user of a connector. A connector keeps one key and earlier tokens are revoked by their time, so it
 * adds at most one revocation to the account's claims. Call it with the account locked.
 */
@ApplicationScoped
class ConnectorUsers {
    /** Counts the users of recently deleted connectors too, and so bounds their revocations. */
    static final int MAX_PER_ACCOUNT = 1_000;

    private final Groups groups;
    private final Revocations revocations;
    private final KeyVault vault;
    private final Sql sql;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    ConnectorUsers(Groups groups, Revocations revocations, KeyVault vault, Sql sql, Clock clock) {
        this.groups = groups;
        this.revocations = revocations;
        this.vault = vault;
        this.sql = sql;
        this.clock = clock;
    }

    /** Returns the text of a credentials file, and notes the token's time in the lease. */
    String issue(AccountEntity account, LeaseEntity lease, Definition definition) {
        if (lease.userPublicKey == null) {
            createKey(lease);
        }
        KeyVersionEntity key = groups.ofAccount(account.accountId, ConnectorGroup.ID)
                .flatMap(groups::activeVersion)
                .orElseThrow();
        long earliest = revocations.lastRevokedSecond(account.accountId, lease.userPublicKey) + 1;
        lease.issuedAt = Math.max(
                Math.max(clock.instant().getEpochSecond(), earliest), Objects.requireNonNullElse(lease.issuedAt, 0L));
        UserClaims claims = UserClaims.of(
                lease.userPublicKey,
                ConnectorNames.consumer(lease.id),
                account.publicKey,
                UserLimits.UNLIMITED.withPermissions(permissions(lease.id, definition)),
                List.of());
        String jwt = JwtEncoder.encode(
                claims.withRegistered(
                        claims.registered().expiringAt(expiry(lease).getEpochSecond())),
                vault.signer(new KeyRef(account.accountId, ConnectorGroup.ID, key.version), key.publicKey),
                lease.issuedAt);
        byte[] seed = vault.unseal(account.accountId, context(lease), lease.sealedSeed)
                .orElseThrow();
        return new String(CredentialsFile.write(jwt, seed), StandardCharsets.US_ASCII);
    }

    static Instant expiry(LeaseEntity lease) {
        return Instant.ofEpochSecond(lease.issuedAt).plus(ConnectorGroup.TOKEN_LIFETIME);
    }

    private void createKey(LeaseEntity lease) {
        if (sql.one(
                        "select count(user_public_key) from account_service.connector_lease where account_id = ?",
                        Sql.LONG,
                        lease.accountId)
                >= MAX_PER_ACCOUNT) {
            throw ProblemException.of(
                    ErrorCode.RATE_LIMITED,
                    "the account has started " + MAX_PER_ACCOUNT + " different connectors in two days");
        }
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            lease.userPublicKey = pair.publicKey();
            lease.sealedSeed = vault.seal(lease.accountId, context(lease), pair.seed());
        }
    }

    private static String context(LeaseEntity lease) {
        return "connector-user|" + lease.id;
    }

    private static Permissions permissions(String connector, Definition definition) {
        List<String> publish = new ArrayList<>(List.of("$JS.API.STREAM.INFO." + definition.stream()));
        if (definition.type().inbound()) {
            publish.add(definition.subjectPrefix() + ".>");
            Optional.ofNullable(definition.deadLetterSubject()).ifPresent(publish::add);
            if (definition.type() == ConnectorType.KAFKA_IN) {
                // It finds its offsets in a restored stream.
                publish.add("$JS.API.STREAM.MSG.GET." + definition.stream());
            }
        } else {
            String consumer = definition.stream() + "." + ConnectorNames.consumer(connector);
            Stream.of("INFO.", "STATUS.", "MSG.NEXT.")
                    .forEach(api -> publish.add("$JS.API.CONSUMER." + api + consumer));
            publish.add("$JS.ACK." + consumer + ".>");
        }
        return new Permissions(
                new Permissions.Rules(publish, List.of()),
                new Permissions.Rules(List.of(ConnectorNames.inboxPrefix(connector) + ".>"), List.of()),
                null);
    }
}
