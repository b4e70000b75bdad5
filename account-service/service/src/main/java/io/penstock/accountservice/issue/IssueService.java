package io.penstock.accountservice.issue;

import io.penstock.accountservice.account.AccountLocks;
import io.penstock.accountservice.account.CalloutService;
import io.penstock.accountservice.account.GroupService;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.config.ServiceConfig;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.IssuanceEntity;
import io.penstock.accountservice.store.Issuances;
import io.penstock.accountservice.store.Revocations;
import io.penstock.claims.CredentialsFile;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.NKeys;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** Issues user tokens. A seed made here goes into the one answer and is wiped. */
@ApplicationScoped
public class IssueService {
    private static final int MAX_TAGS = 64;
    /** How far ahead a burst for one key may date its tokens. */
    private static final long MAX_LEAD_SECONDS = 120;

    private final Accounts accounts;
    private final GroupService groups;
    private final Issuances issuances;
    private final Revocations revocations;
    private final UserSigner signer;
    private final Devices devices;
    private final IssueLimits limits;
    private final AuditLog audit;
    private final ServiceConfig config;
    private final Clock clock;
    private final CalloutService callouts;
    private final SecureRandom random = new SecureRandom();

    IssueService(
            Accounts accounts,
            GroupService groups,
            Issuances issuances,
            Revocations revocations,
            UserSigner signer,
            Devices devices,
            IssueLimits limits,
            AuditLog audit,
            ServiceConfig config,
            Clock clock,
            CalloutService callouts) {
        this.accounts = accounts;
        this.groups = groups;
        this.issuances = issuances;
        this.revocations = revocations;
        this.signer = signer;
        this.devices = devices;
        this.limits = limits;
        this.audit = audit;
        this.config = config;
        this.clock = clock;
        this.callouts = callouts;
    }

    /** Issues one token; the same issuance id again is a conflict, since a secret is delivered once. */
    public Issued issue(Statement statement, String accountId, String groupId, IssueRequest request) {
        check(request);
        limits.check(accountId);
        if (request.publicKey() != null) {
            return issueTo(statement, accountId, groupId, request, request.publicKey(), null);
        }
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            return issueTo(statement, accountId, groupId, request, pair.publicKey(), pair);
        }
    }

    private record Secrets(String jwt, String shortPassword, String password) {}

    private Issued issueTo(
            Statement statement,
            String accountId,
            String groupId,
            IssueRequest request,
            String userPublicKey,
            NKeyPair generated) {
        Secrets secrets = Transaction.call(() -> {
            AccountEntity account = AccountLocks.active(accounts, accountId);
            GroupEntity group = groups.visible(accountId, groupId);
            GroupService.requireActive(group);
            GroupService.requireServiceHeld(group);
            refuseRepetition(accountId, request.issuanceId());
            callouts.beforeIssue(account, request.userId());
            long now = clock.instant().getEpochSecond();
            long issuedAt = nextSecond(accountId, userPublicKey, now);
            long expiresAt = now + request.ttlSeconds();
            UserSigner.Signed result = signer.sign(
                    account, group, userPublicKey, request.name(), request.signedTags(), issuedAt, expiresAt);
            IssuanceEntity issuance = record(
                    statement,
                    accountId,
                    groupId,
                    request,
                    userPublicKey,
                    result,
                    issuedAt,
                    expiresAt,
                    generated != null);
            if (request.password()) {
                return new Secrets(result.jwt(), null, devices.issuePassword(account, issuance));
            }
            return new Secrets(
                    result.jwt(), generated == null ? null : devices.newPassword(account, group, issuance), null);
        });
        return answer(request.issuanceId(), userPublicKey, secrets, generated);
    }

    /** A revocation names a key and a second, so each token of a key has its own second, after any that is revoked. */
    private long nextSecond(String accountId, String userPublicKey, long now) {
        long last = issuances.lastIssuedSecond(accountId, userPublicKey);
        if (last >= now + MAX_LEAD_SECONDS) {
            throw ProblemException.of(ErrorCode.RATE_LIMITED, "one public key gets at most one token a second")
                    .param("retry_after", last + 1 - now - MAX_LEAD_SECONDS);
        }
        return Math.max(now, Math.max(last, revocations.lastRevokedSecond(accountId, userPublicKey)) + 1);
    }

    private void refuseRepetition(String accountId, String issuanceId) {
        IssuanceEntity earlier = issuances.findById(issuanceId);
        if (earlier == null) {
            return;
        }
        if (!earlier.accountId.equals(accountId)) {
            throw ProblemException.of(409, "issuance_id_taken", "the issuance id is taken");
        }
        throw ProblemException.of(
                        ErrorCode.SECRET_ALREADY_DELIVERED, "issuance " + issuanceId + " was delivered before")
                .param("issuance_id", earlier.issuanceId)
                .param("user_public_key", earlier.userPublicKey)
                .param("jti", earlier.jti)
                .param("issued_at", Instant.ofEpochSecond(earlier.issuedAt))
                .param("expires_at", Instant.ofEpochSecond(earlier.expiresAt));
    }

    private IssuanceEntity record(
            Statement statement,
            String accountId,
            String groupId,
            IssueRequest request,
            String userPublicKey,
            UserSigner.Signed signed,
            long issuedAt,
            long expiresAt,
            boolean generated) {
        IssuanceEntity issuance = new IssuanceEntity();
        issuance.issuanceId = request.issuanceId();
        issuance.accountId = accountId;
        issuance.groupId = groupId;
        issuance.keyVersion = signed.key().version;
        issuance.signingPublicKey = signed.key().publicKey;
        issuance.userId = request.userId();
        issuance.name = request.name();
        issuance.userPublicKey = userPublicKey;
        issuance.keyGeneratedHere = generated;
        issuance.jti = jti(signed.jwt());
        issuance.issuedAt = issuedAt;
        issuance.expiresAt = expiresAt;
        issuance.issuedBy = request.issuedBy();
        issuance.channel = request.channel();
        issuance.tags = String.join(",", request.signedTags());
        issuance.createdAt = clock.instant();
        issuances.persistAndFlush(issuance);
        audit.append(
                statement,
                "user.issued",
                accountId,
                Map.of(
                        "issuance_id",
                        request.issuanceId(),
                        "group",
                        groupId,
                        "key_version",
                        signed.key().version,
                        "user_public_key",
                        userPublicKey,
                        "jti",
                        issuance.jti,
                        "expires_at",
                        expiresAt));
        return issuance;
    }

    private static Issued answer(String issuanceId, String userPublicKey, Secrets secrets, NKeyPair generated) {
        String jwt = secrets.jwt();
        SecretText creds = null;
        if (generated != null && secrets.password() == null) {
            byte[] seed = generated.seed();
            creds = new SecretText(CredentialsFile.write(jwt, seed));
            Arrays.fill(seed, (byte) 0);
        }
        try {
            var registered = JwtDecoder.decodeUser(jwt).registered();
            return new Issued(
                    issuanceId,
                    userPublicKey,
                    registered.id(),
                    jwt,
                    Instant.ofEpochSecond(registered.issuedAt()),
                    Instant.ofEpochSecond(registered.expiresAt()),
                    creds,
                    secret(secrets.shortPassword()),
                    secret(secrets.password()));
        } catch (InvalidTokenException e) {
            throw new IllegalStateException("the token just issued does not verify", e);
        }
    }

    private static SecretText secret(String text) {
        return text == null ? null : new SecretText(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static String jti(String jwt) {
        try {
            return JwtDecoder.decodeUser(jwt).registered().id();
        } catch (InvalidTokenException e) {
            throw new IllegalStateException("the token just issued does not verify", e);
        }
    }

    private void check(IssueRequest request) {
        if (request == null || !KeyRef.isId(request.issuanceId()) || !KeyRef.isId(request.userId())) {
            throw ProblemException.invalid("issuance_id and user_id have 1 to 64 letters, digits, _ and -");
        }
        if (request.name() == null || request.name().isBlank() || request.name().length() > 256) {
            throw ProblemException.invalid("name must have 1 to 256 characters");
        }
        if (request.publicKey() != null && !NKeys.isPublicKey(KeyType.USER, request.publicKey())) {
            throw ProblemException.invalid("public_key must be a user's public nkey (U…)");
        }
        if (request.password() && request.publicKey() != null) {
            throw ProblemException.invalid("a password takes no public_key");
        }
        long longest = config.issue().maxTtl().toSeconds();
        if (request.ttlSeconds() == null || request.ttlSeconds() < 1 || request.ttlSeconds() > longest) {
            throw ProblemException.invalid("ttl_seconds must be 1 to " + longest + ": every token expires");
        }
        checkTags(request.tags());
        if (request.channel() == null
                || !KeyRef.isId(request.channel())
                || request.channel().length() > 32) {
            throw ProblemException.invalid("channel has 1 to 32 letters, digits, _ and -");
        }
        if (request.issuedBy() == null || request.issuedBy().isBlank()) {
            throw ProblemException.invalid("issued_by must be given");
        }
    }

    static void checkTags(List<String> tags) {
        if (tags.size() > MAX_TAGS || tags.stream().anyMatch(IssueService::isBadTag)) {
            throw ProblemException.invalid("tags: at most " + MAX_TAGS + " of 1 to 256 characters without commas");
        }
    }

    private static boolean isBadTag(String tag) {
        return tag == null || tag.isBlank() || tag.length() > 256 || tag.contains(",");
    }
}
