package io.penstock.controlplane.people.identity;

import io.penstock.controlplane.people.identity.PasswordResetResource.PasswordResetDone;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Background;
import io.penstock.controlplane.platform.web.PersistentMacs;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * A new password for who has the mail. Whether the address is known is looked at before the answer and acted on after it, so the answer
 * tells nothing. A link works once, for an hour; a newer one ends the older. Afterwards every session of the person ends.
 */
@ApplicationScoped
public class PasswordResets {
    static final Duration LIFE = Duration.ofHours(1);
    private static final Duration GAP = Duration.ofSeconds(60);
    private static final Duration DAY = Duration.ofDays(1);
    /** Mails to one address in a day. After them, another goes out only when the last link has expired. */
    private static final int MOST = 5;

    private final Tenancy tenancy;
    private final UserDirectory directory;
    private final ProviderSessions provider;
    private final PasswordMails mails;
    private final Sql sql;
    private final Background background;
    private final Secrets secrets;
    private final PersistentMacs macs;
    private final MemberAudit audit;
    private final Clock clock;
    private final Users users;
    private final Sessions sessions;

    PasswordResets(
            Tenancy tenancy,
            UserDirectory directory,
            ProviderSessions provider,
            PasswordMails mails,
            Sql sql,
            Background background,
            Secrets secrets,
            PersistentMacs macs,
            MemberAudit audit,
            Clock clock,
            Users users,
            Sessions sessions) {
        this.tenancy = tenancy;
        this.directory = directory;
        this.provider = provider;
        this.mails = mails;
        this.sql = sql;
        this.background = background;
        this.secrets = secrets;
        this.macs = macs;
        this.audit = audit;
        this.clock = clock;
        this.users = users;
        this.sessions = sessions;
    }

    private record Sent(int count, Instant first, Instant last) {}

    void request(String address) {
        String email = address.strip().toLowerCase(Locale.ROOT);
        Optional<UserDirectory.DirectoryUser> known = directory.findByEmail(email);
        background.run(
                "password reset",
                () -> known.filter(user -> user.state() == UserDirectory.State.ACTIVE)
                        .ifPresent(this::send));
    }

    private void send(UserDirectory.DirectoryUser user) {
        String email = user.email().toLowerCase(Locale.ROOT);
        String mac = addressMac(email);
        String token = secrets.token(32);
        boolean goes = tenancy.holding(mac, () -> note(mac, hash(token), user.id()));
        if (goes) {
            mails.reset(email, token);
        }
    }

    /** Ends the link that was mailed to this address, if there is one. */
    void revoke(String email) {
        String mac = addressMac(email.toLowerCase(Locale.ROOT));
        tenancy.holding(
                mac,
                () -> sql.update(
                        "update password_reset set used_at = ?2 where address_mac = ?1", mac, clock.instant()));
    }

    private String addressMac(String email) {
        return HexFormat.of().formatHex(macs.mac(PersistentMacs.Purpose.PASSWORD_RESET, email));
    }

    /** False when enough mails went out; nothing is said about that, as nothing is said about unknown addresses. */
    private boolean note(String mac, String hash, String directoryId) {
        Instant now = clock.instant();
        sql.lock(mac);
        Sent before = sent(mac);
        boolean sameDay = before != null && now.isBefore(before.first().plus(DAY));
        // A stranger who asks for the day's mails must not leave the person without a link that works.
        Duration gap = sameDay && before.count() >= MOST ? LIFE : GAP;
        if (before != null && now.isBefore(before.last().plus(gap))) {
            return false;
        }
        sql.update(
                "insert into password_reset (address_mac, secret_hash, directory_id, sent_count,"
                        + " first_sent_at, last_sent_at, expires_at) values (?1, ?2, ?3, ?4, ?5, ?6, ?7)"
                        + " on conflict (address_mac) do update set secret_hash = ?2, directory_id = ?3, sent_count = ?4,"
                        + " first_sent_at = ?5, last_sent_at = ?6, expires_at = ?7, used_at = null",
                mac,
                hash,
                directoryId,
                sameDay ? before.count() + 1 : 1,
                sameDay ? before.first() : now,
                now,
                now.plus(LIFE));
        return true;
    }

    private Sent sent(String mac) {
        return sql.first(
                        "select sent_count, first_sent_at, last_sent_at from password_reset where address_mac = ?1",
                        row -> new Sent(row.getInt(1), Sql.instant(row, 2), Sql.instant(row, 3)),
                        mac)
                .orElse(null);
    }

    PasswordResetDone confirm(String token, String password) {
        String hash = hash(token);
        String sub = tenancy.holding(hash, () -> live(hash));
        if (!provider.isEnabled(sub)) {
            throw ended();
        }
        // Refused here: the link still works for a better password.
        directory.replacePassword(sub, password);
        // The link is spent last, so that it can be used again if the directory fails.
        directory.endSessions(sub);
        sessions.endAll(sub);
        boolean first = tenancy.holding(hash, () -> use(hash));
        if (!first) {
            throw ended();
        }
        String email = noted(sub);
        return new PasswordResetDone(
                "/auth/login?redirect=/after-reset&login_hint=" + URLEncoder.encode(email, StandardCharsets.UTF_8));
    }

    private String live(String hash) {
        return sql.first(
                        "select directory_id from password_reset where secret_hash = ?1"
                                + " and used_at is null and expires_at > ?2",
                        Sql.TEXT,
                        hash,
                        clock.instant())
                .orElseThrow(PasswordResets::ended);
    }

    private boolean use(String hash) {
        return sql.update(
                        "update password_reset set used_at = ?2 where secret_hash = ?1 and used_at is null",
                        hash,
                        clock.instant())
                == 1;
    }

    /** Mails the person and writes to the audit logs. Returns the address, empty for who never signed in. */
    private String noted(String sub) {
        Optional<Principal> found = users.find(sub);
        found.ifPresent(mails::changed);
        found.ifPresent(who -> audit.record(who, "member.password_reset"));
        return found.map(Principal::email).orElse("");
    }

    private static ProblemException ended() {
        return ProblemException.of(
                ErrorCode.STATE_CONFLICT,
                "The link was used, replaced by a newer one, or is too old. Ask for a new one.");
    }

    private static String hash(String token) {
        return HexFormat.of().formatHex(Etags.sha256(token.getBytes(StandardCharsets.UTF_8)));
    }
}
