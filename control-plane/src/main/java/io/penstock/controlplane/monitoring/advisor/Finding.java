package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.annotation.JsonValue;
import io.penstock.controlplane.activity.sample.Harm;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.support.web.Etags;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * One risk of one target.
 *
 * @param advice what a person should know or do beyond the fixes
 * @param fixes the recommended one first; empty when nothing that the service can change would help
 * @param basis the {@link Basis} of the target when the finding was made; empty for a target without one
 */
public record Finding(
        FindingKind kind,
        Severity severity,
        Target target,
        String title,
        String summary,
        List<Evidence> evidence,
        String advice,
        List<Fix> fixes,
        String basis) {

    /** Worst first. */
    public enum Severity {
        /** Work has stopped, or messages are being lost or soon will be. */
        CRITICAL,
        WARNING,
        /** A setting that is unsafe, but has done no harm. */
        INFO;

        @JsonValue
        public String code() {
            return Codes.of(this);
        }
    }

    /** A measured or configured figure. {@code unit} is count, bytes or seconds. */
    @Schema(name = "FindingEvidence")
    public record Evidence(
            String label,
            double value,
            @Doc(values = {"count", "bytes", "seconds"}) String unit,
            @Doc("The value for people.") String text,

            @Doc("Whether it counts messages that wait or were lost. Their sum ranks the finding.")
            boolean affected) {
        static Evidence affectedMessages(String label, long count) {
            return new Evidence(label, (double) count, "count", Figures.count(count), true);
        }

        static Evidence count(String label, long count) {
            return new Evidence(label, (double) count, "count", Figures.count(count), false);
        }

        static Evidence bytes(String label, long bytes) {
            return new Evidence(label, (double) bytes, "bytes", Figures.bytes(bytes), false);
        }

        static Evidence span(String label, Duration span) {
            return new Evidence(label, span.toMillis() / 1000.0, "seconds", Figures.span(span), false);
        }
    }

    /** The finding as a list shows it. */
    public Health health() {
        Health.State state = switch (severity) {
            case CRITICAL -> Health.State.FAULT;
            case WARNING -> Health.State.WATCH;
            case INFO -> Health.State.STEADY;
        };
        return new Health(state, kind.code(), title);
    }

    public Harm harm() {
        return Harm.of(
                health(),
                evidence.stream()
                        .filter(Evidence::affected)
                        .mapToLong(one -> (long) one.value())
                        .sum());
    }

    public String key() {
        return key(kind, target);
    }

    static String key(FindingKind kind, Target target) {
        return kind.code() + " " + target.key();
    }

    String id() {
        return "fnd_" + HexFormat.of().formatHex(Etags.sha256(key().getBytes(StandardCharsets.UTF_8)), 0, 12);
    }

    /** Changes with the target's configuration and with what a fix would do, but not with the evidence. */
    String etag() {
        return Etags.ofContent(
                key() + basis + fixes.stream().map(fix -> fix.id() + fix.body()).toList());
    }

    String path(String account) {
        return "/v1/accounts/" + account + "/findings/" + id();
    }

    Map<String, Object> auditDetails(Map<String, ?> more) {
        Map<String, Object> details = Audit.named(target.words(), more);
        details.put("kind", kind.code());
        return details;
    }
}
