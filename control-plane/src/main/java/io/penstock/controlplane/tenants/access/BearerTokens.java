package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.egress.Cidr;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells who is behind the `Authorization` header. Each call looks again, so what was taken away is gone with the next call. */
@ApplicationScoped
public class BearerTokens {
    private static final Pattern BEARER = Pattern.compile("(?i)bearer +(\\S+)");
    private static final Pattern BASIC = Pattern.compile("(?i)basic +(\\S+)");

    private final Tenancy tenancy;
    private final ApiTokenRepository tokens;
    private final EntityManager database;
    private final Sql sql;
    private final Clock clock;
    private final Logins logins;

    BearerTokens(
            Tenancy tenancy, ApiTokenRepository tokens, EntityManager database, Sql sql, Clock clock, Logins logins) {
        this.tenancy = tenancy;
        this.tokens = tokens;
        this.database = database;
        this.sql = sql;
        this.clock = clock;
        this.logins = logins;
    }

    /** Where a call comes from. */
    public record Origin(String ip, String userAgent) {}

    private record Admitted(Principal owner, ApiTokenEntity token, boolean loginDisabled) {}

    private static Optional<String> secret(String authorization) {
        Matcher bearer = BEARER.matcher(authorization.strip());
        return bearer.matches() ? Optional.of(bearer.group(1)) : Optional.empty();
    }

    /** Takes the password of Basic authentication as the token, and ignores the user. Other schemes pass unchanged. */
    public static String fromBasic(String authorization) {
        Matcher basic = BASIC.matcher(authorization.strip());
        if (!basic.matches()) {
            return authorization;
        }
        String pair;
        try {
            pair = new String(Base64.getDecoder().decode(basic.group(1)), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException notBase64) {
            pair = "";
        }
        String password = pair.substring(pair.indexOf(':') + 1).strip();
        if (password.isEmpty()) {
            throw ProblemException.of(
                    ErrorCode.UNAUTHENTICATED, "Send any user name, and an API token as the password.");
        }
        return "Bearer " + password;
    }

    /** The principal, or 401 when the token is not good, or 403 from a wrong address. */
    public Principal authenticate(String authorization, Origin origin) {
        String text = secret(authorization)
                .orElseThrow(() -> ProblemException.of(
                        ErrorCode.UNAUTHENTICATED,
                        "Send `Authorization: Bearer pst_…`, with one token and nothing else."));
        String hash = TokenFormat.hashOf(text)
                .orElseThrow(
                        () -> ProblemException.of(
                                ErrorCode.UNAUTHENTICATED,
                                "This is not a whole API token: its checksum does not fit. Copy it again, from pst_ to the end."));
        Instant now = clock.instant();
        Admitted admitted = tenancy.bySecret(
                        hash, () -> tokens.organizationOf(hash), org -> admit(hash, org, origin, now))
                .orElseThrow(() -> ProblemException.of(
                        ErrorCode.UNAUTHENTICATED,
                        "There is no such API token. It may have been deleted with its owner."));
        // This comes after the transaction, so that no connection waits for the identity provider.
        if (admitted.token().personal() && logins.isDisabled(admitted.owner(), admitted.loginDisabled())) {
            throw refused(
                    ErrorCode.TOKEN_REVOKED,
                    "The login of the token's owner is disabled or deleted. Contact support.",
                    admitted.token());
        }
        return admitted.owner();
    }

    private Admitted admit(String hash, String org, Origin origin, Instant now) {
        ApiTokenRepository.Secret secret = tokens.secret(hash).orElseThrow(BearerTokens::revoked);
        ApiTokenEntity token = tokens.findById(secret.tokenId());
        switch (token.state(now)) {
            case REVOKED -> throw revoked();
            case DISABLED -> throw refused(ErrorCode.TOKEN_REVOKED, "The token is disabled.", token);
            case EXPIRED ->
                throw refused(ErrorCode.TOKEN_EXPIRED, "The token expired. Rotate it or make a new one.", token);
            case ACTIVE -> {}
        }
        if (secret.validUntil() != null && !now.isBefore(secret.validUntil())) {
            throw refused(
                    ErrorCode.TOKEN_REVOKED, "The token was rotated, and the time of this secret is over.", token);
        }
        List<String> cidrs = ApiTokenEntity.list(token.cidrs);
        if (!cidrs.isEmpty()
                && cidrs.stream().noneMatch(cidr -> Cidr.parse(cidr).contains(origin.ip()))) {
            throw refused(ErrorCode.IP_NOT_ALLOWED, "The token may not be used from " + origin.ip() + ".", token);
        }
        Admitted admitted = token.personal() ? person(token, org) : new Admitted(machine(token), token, false);
        if (token.lastUsedAt == null || token.lastUsedAt.isBefore(now.minusSeconds(60))) {
            tokens.used(token.id, now, origin.ip(), origin.userAgent());
        }
        return admitted;
    }

    private Admitted person(ApiTokenEntity token, String org) {
        return sql.first(
                        "select u.sub, u.email, u.name, u.blocked_since, u.login_disabled from app_user u"
                                + " join membership m on m.user_id = u.id where u.id = ?1 and m.org_id = ?2",
                        row -> {
                            if (Sql.instant(row, 4) != null) {
                                throw Blocks.refusal();
                            }
                            Principal owner = new Principal(
                                    Principal.Kind.USER,
                                    token.ownerId,
                                    row.getString(1),
                                    row.getString(2),
                                    row.getString(3),
                                    token.grant());
                            return new Admitted(owner, token, row.getBoolean(5));
                        },
                        token.ownerId,
                        org)
                .orElseThrow(() -> refused(
                        ErrorCode.TOKEN_REVOKED,
                        "The token's owner is no longer a member of the organisation.",
                        token));
    }

    private Principal machine(ApiTokenEntity token) {
        ServiceAccountEntity account = database.find(ServiceAccountEntity.class, token.ownerId);
        if (account == null || account.disabled) {
            throw refused(ErrorCode.TOKEN_REVOKED, "The token's service account is disabled.", token);
        }
        return Principal.serviceAccount(account.id, account.name, token.grant());
    }

    private static ProblemException revoked() {
        return ProblemException.of(ErrorCode.TOKEN_REVOKED, "The token was revoked. Make a new one.");
    }

    private static ProblemException refused(ErrorCode code, String detail, ApiTokenEntity token) {
        return ProblemException.of(code, detail).param("token_id", token.id);
    }
}
