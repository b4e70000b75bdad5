package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.Spans;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.support.problem.ProblemException;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Checks a rule's fields and makes its condition. Pure. */
final class RuleForms {
    private static final Duration LONGEST_DURATION = Duration.ofDays(7);

    /** The largest whole number that JavaScript holds exactly. */
    private static final long MAX_THRESHOLD = (1L << 53) - 1;

    private enum Operator {
        ABOVE,
        BELOW
    }

    private RuleForms() {}

    static Condition condition(RuleResource.AlertRuleCreate form) {
        Metric metric = form.metric() == null ? null : Codes.parse(Metric.class, "metric", form.metric());
        List<String> findings = Objects.requireNonNullElse(form.findings(), List.<String>of()).stream()
                .map(code -> Codes.parse(FindingKind.class, "findings", code).code())
                .distinct()
                .toList();
        boolean below =
                form.operator() != null && Codes.parse(Operator.class, "operator", form.operator()) == Operator.BELOW;
        if (metric == null) {
            refuseIf(
                    below || form.threshold() != null || form.thresholdPercent() != null,
                    "metric",
                    "a threshold needs a metric");
        } else {
            refuseIf(!findings.isEmpty(), "findings", "a rule watches findings or a metric, not both");
            checkThreshold(form, metric, below);
            refuseIf(
                    form.stream() != null && metric.level() == Metric.Level.ACCOUNT,
                    "stream",
                    metric.code() + " is of the whole account");
            refuseIf(
                    form.consumer() != null && metric.level() != Metric.Level.CONSUMER,
                    "consumer",
                    metric.code() + " is not of a consumer");
        }
        refuseIf(form.stream() != null && !Names.isBrokerName(form.stream()), "stream", Names.BROKER_RULE);
        refuseIf(form.consumer() != null && !Names.isBrokerName(form.consumer()), "consumer", Names.BROKER_RULE);
        Duration duration = form.duration() == null
                ? Duration.ZERO
                : Spans.within("duration", form.duration(), Duration.ZERO, LONGEST_DURATION);
        return new Condition(
                findings,
                metric,
                form.stream(),
                form.consumer(),
                below,
                form.threshold() == null ? null : form.threshold().longValueExact(),
                form.thresholdPercent() == null ? null : form.thresholdPercent().intValueExact(),
                Spans.text(duration));
    }

    private static void checkThreshold(RuleResource.AlertRuleCreate form, Metric metric, boolean below) {
        refuseIf(
                (form.threshold() == null) == (form.thresholdPercent() == null),
                "threshold",
                "set either threshold or threshold_percent");
        if (form.threshold() != null) {
            requireWhole("threshold", form.threshold(), below ? 1 : 0, MAX_THRESHOLD);
        } else {
            refuseIf(!metric.hasLimit(), "threshold_percent", metric.code() + " has no limit; set threshold");
            // Nothing rises above its limit.
            requireWhole("threshold_percent", form.thresholdPercent(), 1, below ? 100 : 99);
        }
    }

    private static void requireWhole(String field, BigDecimal number, long least, long most) {
        refuseIf(
                number.compareTo(BigDecimal.valueOf(least)) < 0
                        || number.compareTo(BigDecimal.valueOf(most)) > 0
                        || number.stripTrailingZeros().scale() > 0,
                field,
                "a whole number from " + least + " to " + most);
    }

    static void refuseIf(boolean wrong, String field, String reason) {
        if (wrong) {
            throw ProblemException.invalid(field, reason);
        }
    }
}
