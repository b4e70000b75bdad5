package io.penstock.controlplane.people.identity;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import io.quarkus.oidc.common.runtime.OidcCommonUtils;
import io.quarkus.scheduler.Scheduled;
import io.vertx.core.json.JsonObject;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Session records: the browser holds 256 random bits, the database their hash and the tokens under AES-256-GCM, bound to that
 * hash. A stolen database opens no session and yields no token.
 *
 * <pre>
 * tokens = 12 bytes nonce | AES-256-GCM(key "session", nonce, aad = id_hash, json)
 * </pre>
 */
@ApplicationScoped
public class Sessions {
    private final Sql sql;
    private final Tenancy tenancy;
    private final Secrets secrets;
    private final ObjectMapper json;
    private final Clock clock;
    private final Duration absolute;

    Sessions(
            Sql sql,
            Tenancy tenancy,
            Secrets secrets,
            ObjectMapper json,
            Clock clock,
            @ConfigProperty(name = "penstock.session.absolute", defaultValue = "24h") Duration absolute) {
        this.sql = sql;
        this.tenancy = tenancy;
        this.secrets = secrets;
        this.json = json;
        this.clock = clock;
        this.absolute = absolute;
    }

    /** What the identity provider gave for a session. Only records of earlier releases are not `plain`: they have Quarkus' encryption too. */
    public record Tokens(
            String idToken, String accessToken, String refreshToken, Long expiresIn, String scope, boolean plain) {}

    String open(Tokens tokens) {
        String id = secrets.token(32);
        byte[] hash = hash(id);
        byte[] sealed = seal(hash, tokens);
        JsonObject claims = OidcCommonUtils.decodeJwtContent(tokens.idToken());
        // A sign-in by the password grant has no auth_time.
        long authenticated = claims.getLong("auth_time", 0L);
        Instant signedIn = Instant.ofEpochSecond(authenticated > 0 ? authenticated : claims.getLong("iat"));
        tenancy.anonymous(() -> sql.update(
                "insert into login_session (id_hash, tokens, created_at, expires_at, sub, signed_in_at)"
                        + " values (?1, ?2, ?3, ?4, ?5, ?6)",
                hash,
                sealed,
                clock.instant(),
                clock.instant().plus(absolute),
                claims.getString("sub"),
                signedIn));
        return id;
    }

    /** Replaces the tokens of a session. Its id and its end stay, and one that has ended is not brought back. */
    void renew(String id, Tokens tokens) {
        byte[] hash = hash(id);
        byte[] sealed = seal(hash, tokens);
        // A session that 0.6.0 opened gets its `sub` here.
        String sub = OidcCommonUtils.decodeJwtContent(tokens.idToken()).getString("sub");
        tenancy.anonymous(() ->
                sql.update("update login_session set tokens = ?2, sub = ?3 where id_hash = ?1", hash, sealed, sub));
    }

    Optional<Tokens> find(String id) {
        byte[] hash = hash(id);
        return tenancy.anonymous(() -> sql.first(
                        "select tokens from login_session where id_hash = ?1 and expires_at > ?2",
                        row -> row.getBytes(1),
                        hash,
                        clock.instant()))
                .map(tokens -> unseal(hash, tokens));
    }

    /**
     * @param signedInAt when the person gave the password, or came back from single sign-on
     * @param passwordSetAt null until {@link #notePassword}
     */
    record Start(Instant signedInAt, Instant passwordSetAt) {}

    /** Keeps the first date that it is given. */
    void notePassword(String id, Instant setAt) {
        tenancy.anonymous(() -> sql.update(
                "update login_session set password_set_at = ?2 where id_hash = ?1 and password_set_at is null",
                hash(id),
                setAt));
    }

    /** Empty for a session that has ended. */
    Optional<Start> start(String id) {
        return tenancy.anonymous(() -> sql.first(
                "select coalesce(signed_in_at, created_at), password_set_at from login_session"
                        + " where id_hash = ?1 and expires_at > ?2",
                row -> new Start(Sql.instant(row, 1), Sql.instant(row, 2)),
                hash(id),
                clock.instant()));
    }

    /** Ends every session of this user of the identity provider. */
    void endAll(String sub) {
        tenancy.anonymous(() -> deleteAll(sub));
    }

    /** As {@link #endAll}, in the caller's transaction. */
    int deleteAll(String sub) {
        return sql.update("delete from login_session where sub = ?1", sub);
    }

    void end(String id) {
        tenancy.anonymous(() -> sql.update("delete from login_session where id_hash = ?1", hash(id)));
    }

    @Scheduled(every = "10m", delayed = "1m")
    void forgetExpired() {
        tenancy.anonymous(() -> sql.update("delete from login_session where expires_at < ?1", clock.instant()));
    }

    private byte[] seal(byte[] hash, Tokens tokens) {
        try {
            return secrets.seal("session", hash, json.writeValueAsBytes(tokens));
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("cannot seal a session", impossible);
        }
    }

    private Tokens unseal(byte[] hash, byte[] sealed) {
        try {
            return json.readValue(secrets.unseal("session", hash, sealed), Tokens.class);
        } catch (GeneralSecurityException | IOException damaged) {
            throw new IllegalStateException(
                    "a session record cannot be opened; was penstock.session.secret changed?", damaged);
        }
    }

    private static byte[] hash(String id) {
        return Etags.sha256(id.getBytes(StandardCharsets.UTF_8));
    }
}
