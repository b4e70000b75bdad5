package io.penstock.controlplane.platform.web;

import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Token buckets per person or API token and kind of call, and per address for calls without a session. A call touches only memory;
 * {@link SharedRates} brings in what other processes have used. Thread-safe.
 */
@Singleton
public class RateLimits {
    /** Buckets kept; beyond it the full ones, which hold no memory of anything, are dropped. */
    private static final int MAX_BUCKETS = 50_000;

    private final Clock clock;
    private final double factor;
    private final Map<Key, Bucket> buckets = new ConcurrentHashMap<>();

    /** `factor` multiplies every rate and burst; 1 by default, more for load tests. */
    @Inject
    public RateLimits(
            Clock clock, @ConfigProperty(name = "penstock.rate-limit.factor", defaultValue = "1") double factor) {
        this.clock = clock;
        this.factor = factor;
    }

    /** The kinds of calls, each with its own bucket. */
    public enum Kind {
        /** Reads from the database. */
        READ(100, 200),
        /** Changes. */
        WRITE(20, 60),
        /** What makes credentials. */
        SECRET(2, 20),
        /** Reads of stream data through the broker. */
        BROWSE(20, 60),
        /** Tests of an organisation's identity provider. */
        SSO_TEST(0.2, 10),
        /** Changes without a session: sign-up. */
        ANONYMOUS(0.2, 20),
        /** Reads without a session. */
        ANONYMOUS_READ(20, 100);

        private static final Pattern BROWSING =
                Pattern.compile("/messages|/schedules|/counters|/dead-letter|/subjects$|/mqtt/(sessions|retained)$");

        private final double perSecond;
        private final double burst;

        Kind(double perSecond, double burst) {
            this.perSecond = perSecond;
            this.burst = burst;
        }

        /** How long an empty bucket takes to fill. */
        double fillSeconds() {
            return burst / perSecond;
        }

        public static Kind of(String method, String path) {
            if (RegistryPaths.reads(method, path)) {
                return READ;
            }
            if ("GET".equals(method) || "HEAD".equals(method)) {
                return BROWSING.matcher(path).find() ? BROWSE : READ;
            }
            if (path.contains("/sso/actions/test")) {
                return SSO_TEST;
            }
            boolean secret = path.endsWith("/credentials")
                    || path.endsWith("/mqtt/devices")
                    || path.endsWith("/tokens")
                    || path.endsWith("/actions/issue")
                    || path.startsWith("/v1/me/actions/")
                    || path.matches(".*/tokens/[^/]+/actions/rotate");
            return secret ? SECRET : WRITE;
        }
    }

    record Key(String caller, Kind kind) {}

    /** Tokens taken from a bucket since {@code sinceMillis}, as the time that their refill takes. */
    record Use(Key key, long sinceMillis, double seconds) {}

    /** Changed only inside the map's {@code compute} methods. */
    private final class Bucket {
        private final double burst;
        private final double perSecond;

        /** Below zero when several processes together have admitted too many calls. */
        private double tokens;

        private long millis;
        private long unshared;
        private long unsharedSince;

        Bucket(Kind kind, long now) {
            this.burst = kind.burst * factor;
            this.perSecond = kind.perSecond * factor;
            this.tokens = burst;
            this.millis = now;
        }

        void refill(long now) {
            tokens = Math.min(burst, tokens + Math.max(0, now - millis) * perSecond / 1000);
            millis = now;
        }
    }

    public void principal(Principal who, Kind kind, RoutingContext routing) {
        double left = take(who.meter(), kind);
        routing.response()
                .putHeader(
                        "RateLimit-Policy",
                        "\"" + name(kind) + "\";q=" + (long) (kind.burst * factor) + ";w="
                                + Math.max(1, (long) kind.fillSeconds()))
                .putHeader("RateLimit", "\"" + name(kind) + "\";r=" + (long) Math.max(0, left));
        refuseBelowZero(left, kind);
    }

    public void anonymous(String ip, boolean changes) {
        Kind kind = changes ? Kind.ANONYMOUS : Kind.ANONYMOUS_READ;
        refuseBelowZero(take(String.valueOf(ip), kind), kind);
    }

    private void refuseBelowZero(double left, Kind kind) {
        if (left < 0) {
            long wait = (long) Math.ceil(-left / (kind.perSecond * factor));
            throw ProblemException.of(ErrorCode.RATE_LIMITED, "Too many calls of this kind. Wait " + wait + " s.")
                    .header("Retry-After", Long.toString(Math.max(1, wait)));
        }
    }

    /** Takes a token and returns how many are left; below zero the call is refused and took nothing. */
    double take(String caller, Kind kind) {
        long now = clock.millis();
        if (buckets.size() > MAX_BUCKETS) {
            buckets.values().removeIf(bucket -> now - bucket.millis > 300_000);
        }
        double[] left = new double[1];
        change(new Key(caller, kind), now, bucket -> {
            left[0] = bucket.tokens - 1;
            if (left[0] >= 0) {
                bucket.tokens = left[0];
                if (bucket.unshared == 0) {
                    bucket.unsharedSince = now;
                }
                bucket.unshared++;
            }
        });
        return left[0];
    }

    /** Returns what this process has admitted since the last call, and drops the buckets that are full. */
    List<Use> drain() {
        long now = clock.millis();
        List<Use> uses = new ArrayList<>();
        for (Key key : buckets.keySet()) {
            buckets.computeIfPresent(key, (_, bucket) -> {
                if (bucket.unshared > 0) {
                    uses.add(new Use(key, bucket.unsharedSince, bucket.unshared / bucket.perSecond));
                    bucket.unshared = 0;
                }
                bucket.refill(now);
                return bucket.tokens < bucket.burst ? bucket : null;
            });
        }
        return uses;
    }

    /** Lowers a bucket to the shared one, which is full in {@code seconds}. It never adds tokens. */
    void lower(Key key, double seconds) {
        change(key, clock.millis(), bucket -> {
            double shared = bucket.burst - seconds * bucket.perSecond;
            bucket.tokens = Math.min(bucket.tokens, shared - bucket.unshared);
        });
    }

    private void change(Key key, long now, Consumer<Bucket> change) {
        buckets.compute(key, (_, old) -> {
            Bucket bucket = old == null ? new Bucket(key.kind(), now) : old;
            bucket.refill(now);
            change.accept(bucket);
            return bucket;
        });
    }

    private static String name(Kind kind) {
        return kind.name().toLowerCase(java.util.Locale.ROOT);
    }
}
