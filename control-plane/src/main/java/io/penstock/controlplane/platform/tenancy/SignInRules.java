package io.penstock.controlplane.platform.tenancy;

import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * Decides whether an organisation admits a session. A null {@link SignIn} stands for an API token or the service's own work, which
 * the rules do not concern. Pure.
 *
 * @param ssoSince when the present provider was set; null without one, and for one that {@link PublicIssuers} refuses
 */
public record SignInRules(String orgId, Instant ssoSince, boolean requireSso, boolean requireSecondFactor) {
    /** The columns of {@code organization o} that {@link #of} reads. */
    public static final String COLUMNS =
            "o.sso_since, o.sso_issuer, o.sso_domain, o.require_sso, o.require_second_factor";

    /** What a session lacks. */
    public enum Need {
        SSO,
        SECOND_FACTOR;

        public String code() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public static SignInRules of(String orgId, ResultSet row) throws SQLException {
        boolean suspended = PublicIssuers.refusal(row.getString("sso_issuer"), row.getString("sso_domain"))
                .isPresent();
        return new SignInRules(
                orgId,
                suspended ? null : Sql.instant(row, "sso_since"),
                row.getBoolean("require_sso"),
                row.getBoolean("require_second_factor"));
    }

    /** A tenant controls its provider and can sign anybody in through it, so such a session sees no other organisation. */
    public boolean visibleTo(SignIn session) {
        return session == null || !session.bySso() || orgId.equals(session.provider());
    }

    /** An owner with a password and a second factor needs no provider, and so can repair a broken one. */
    public Optional<Need> need(SignIn session, boolean owner) {
        if (session == null) {
            return Optional.empty();
        }
        boolean verified = session.secondFactor() == SignIn.SecondFactor.VERIFIED;
        boolean formerProvider =
                session.bySso() && (ssoSince == null || session.at().isBefore(ssoSince));
        if (formerProvider || (requireSso && !session.bySso() && !(owner && verified))) {
            return Optional.of(Need.SSO);
        }
        return requireSecondFactor && !verified ? Optional.of(Need.SECOND_FACTOR) : Optional.empty();
    }

    /** Fails with 404 or 403 unless the session is admitted. */
    void admit(SignIn session, boolean owner) {
        if (!visibleTo(session)) {
            throw ProblemException.notFound();
        }
        Optional<Need> need = need(session, owner);
        if (need.isPresent()) {
            throw refusal(need.get()).param("organization_id", orgId);
        }
    }

    private ProblemException refusal(Need need) {
        return switch (need) {
            case SSO ->
                ProblemException.of(
                        ErrorCode.SSO_REQUIRED,
                        ssoSince == null
                                ? "The organisation's single sign-on is off. An owner can set it up."
                                : "Sign out, then sign in through the organisation's present provider.");
            case SECOND_FACTOR ->
                ProblemException.of(
                        ErrorCode.SECOND_FACTOR_REQUIRED,
                        "The organisation requires a second factor. Set up an authenticator app.");
        };
    }
}
