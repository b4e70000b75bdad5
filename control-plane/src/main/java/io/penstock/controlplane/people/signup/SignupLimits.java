package io.penstock.controlplane.people.signup;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.PersistentMacs;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.ws.rs.core.HttpHeaders;
import java.net.InetAddress;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Bounds the sign-ups of one mailbox and of one network within a day. Every filled-in form counts, whether or not the address has a
 * login, so a refusal says nothing about that. The counts are in the database and hold for all processes.
 */
@ApplicationScoped
class SignupLimits {
    private static final Duration WINDOW = Duration.ofDays(1);

    /** IPv4 /24. */
    private static final int IPV4_PREFIX_BYTES = 3;

    /** IPv6 /48. */
    private static final int IPV6_PREFIX_BYTES = 6;

    private final Tenancy tenancy;
    private final Sql sql;
    private final PersistentMacs macs;
    private final Clock clock;
    private final long perAddress;
    private final long perNetwork;

    private record Counted(long count, Instant endsAt) {}

    SignupLimits(
            Tenancy tenancy,
            Sql sql,
            PersistentMacs macs,
            Clock clock,
            @ConfigProperty(name = "penstock.signup.per-address", defaultValue = "5") int perAddress,
            @ConfigProperty(name = "penstock.signup.per-network", defaultValue = "50") int perNetwork,
            @ConfigProperty(name = "penstock.rate-limit.factor", defaultValue = "1") double factor) {
        this.tenancy = tenancy;
        this.sql = sql;
        this.macs = macs;
        this.clock = clock;
        this.perAddress = (long) Math.ceil(perAddress * factor);
        this.perNetwork = (long) Math.ceil(perNetwork * factor);
    }

    /** Counts a sign-up in its transaction, or refuses it with 429, which undoes both counts. */
    void count(String email, String ip) {
        count("network", network(ip), perNetwork, "from your network");
        count("address", Mailboxes.canonical(email), perAddress, "for this address (name+tag@ counts as name@)");
    }

    private void count(String kind, String value, long most, String whose) {
        String key = kind + ":" + HexFormat.of().formatHex(macs.mac(PersistentMacs.Purpose.SIGNUP_COUNT, value));
        Instant now = clock.instant();
        tenancy.present(key);
        Counted counted = sql.one(
                "insert into signup_count as c (key, count, ends_at) values (?1, 1, ?3) on conflict (key) do update"
                        + " set count = case when c.ends_at <= ?2 then 1 else c.count + 1 end,"
                        + " ends_at = case when c.ends_at <= ?2 then excluded.ends_at else c.ends_at end"
                        + " returning count, ends_at",
                row -> new Counted(row.getLong(1), Sql.instant(row, 2)),
                key,
                now,
                now.plus(WINDOW));
        if (counted.count() > most) {
            long seconds = Math.max(1, Duration.between(now, counted.endsAt()).toSeconds());
            throw ProblemException.of(
                            ErrorCode.RATE_LIMITED,
                            "There were too many sign-ups " + whose + ". Try again in " + Math.ceilDiv(seconds, 3600)
                                    + " h. Signing in and joining by invitation still work.")
                    .param("limit", kind)
                    .header(HttpHeaders.RETRY_AFTER, Long.toString(seconds));
        }
    }

    /** Peers without a readable address share one count. */
    static String network(String ip) {
        try {
            byte[] address = InetAddress.ofLiteral(String.valueOf(ip).replaceFirst("%.*", ""))
                    .getAddress();
            return HexFormat.of().formatHex(address, 0, address.length == 4 ? IPV4_PREFIX_BYTES : IPV6_PREFIX_BYTES);
        } catch (IllegalArgumentException unreadable) {
            return "unknown";
        }
    }

    @Scheduled(every = "1h", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void removeEnded() {
        tenancy.worker(() -> sql.update("delete from signup_count where ends_at <= ?1", clock.instant()));
    }
}
