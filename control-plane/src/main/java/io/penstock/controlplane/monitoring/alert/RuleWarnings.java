package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.SampleIndex;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Says why a rule cannot fire in the account as it is now. Such a rule is accepted, since its stream may be made later. */
@ApplicationScoped
class RuleWarnings {
    private final SampleReader reader;

    RuleWarnings(SampleReader reader) {
        this.reader = reader;
    }

    /** Reads the broker if one of the conditions needs it, so no transaction may be open. */
    Function<Condition, List<String>> about(String orgId, String accountId, List<Condition> conditions) {
        if (conditions.stream().noneMatch(RuleWarnings::dependsOnStreams)) {
            return _ -> List.of();
        }
        // Names and limits only. What lies beyond these bounds causes no warning.
        SampleBounds quick = SampleBounds.QUICK;
        int consumers = conditions.stream().anyMatch(RuleWarnings::dependsOnConsumers) ? quick.consumers() : 0;
        SampleBounds bounds = new SampleBounds(quick.streams(), consumers, 0, quick.time());
        try {
            SampleIndex sample = new SampleIndex(reader.streams(orgId, accountId, bounds));
            return condition -> of(condition, sample).stream().toList();
        } catch (ProblemException unanswered) {
            return _ -> List.of();
        }
    }

    static Optional<String> of(Condition rule, SampleIndex index) {
        if (!dependsOnStreams(rule)) {
            return Optional.empty();
        }
        if (!rule.findings().isEmpty()
                && rule.findings().stream()
                        .noneMatch(code -> FindingKind.of(code)
                                .map(kind -> canMatch(rule, kind))
                                .orElse(true))) {
            return cannotFire(
                    "none of its kinds of finding is about a " + (rule.consumer() == null ? "stream." : "consumer."));
        }
        List<StreamSample> all = index.sample().streams();
        List<StreamSample> streams = rule.stream() == null
                ? all
                : index.stream(rule.stream()).stream().toList();
        if (!index.sample().streamsComplete() && (rule.stream() == null || streams.isEmpty())) {
            return Optional.empty();
        }
        if (rule.stream() != null && streams.isEmpty()) {
            return missing(
                    "stream",
                    rule.stream(),
                    all.stream().map(StreamSample::name).toList());
        }
        if (!streams.stream().allMatch(one -> dependsOnConsumers(rule) ? one.consumersComplete() : one.hasState())) {
            return Optional.empty();
        }
        List<String> consumers = streams.stream()
                .flatMap(stream -> stream.consumers().stream())
                .map(ConsumerSample::name)
                .toList();
        if (rule.consumer() != null && !consumers.contains(rule.consumer())) {
            return missing("consumer", rule.consumer(), consumers);
        }
        return rule.metric() == null ? Optional.empty() : outOfReach(rule, index);
    }

    private static Optional<String> outOfReach(Condition rule, SampleIndex index) {
        List<Long> limits = rule.candidates(Condition.Seen.of(index, List.of(), 0))
                .filter(rule::covers)
                .flatMap(subject -> rule.metric().read(index, subject.target(), 0).stream())
                .map(Metric.Reading::limit)
                .toList();
        if (limits.isEmpty()) {
            return Optional.empty();
        }
        long highest = Collections.max(limits);
        if (rule.threshold() == null) {
            return highest > 0
                    ? Optional.empty()
                    : cannotFire("a percentage needs a limit, and no "
                            + Codes.of(rule.metric().level())
                            + " that it covers has one. Set that limit, or compare with a value.");
        }
        return !rule.below() && Collections.min(limits) > 0 && rule.threshold() >= highest
                ? cannotFire("its threshold is not below the limit of "
                        + rule.metric().text(highest) + ".")
                : Optional.empty();
    }

    private static boolean dependsOnStreams(Condition rule) {
        return rule.stream() != null
                || rule.consumer() != null
                || (rule.metric() != null
                        && rule.metric().hasLimit()
                        && rule.metric().level() != Metric.Level.ACCOUNT);
    }

    private static boolean dependsOnConsumers(Condition rule) {
        return rule.consumer() != null || rule.metric() == Metric.CONSUMER_ACK_PENDING;
    }

    private static boolean canMatch(Condition rule, FindingKind kind) {
        return kind.read() == Permission.CONSUMERS_READ
                || (kind.read() == Permission.STREAMS_READ && rule.consumer() == null);
    }

    /** Suggests a name in another case, or the stream of a bucket. */
    private static Optional<String> missing(String what, String name, List<String> existing) {
        String hint = existing.stream()
                .filter(one -> one.equalsIgnoreCase(name)
                        || Target.ofStream(one).name().equalsIgnoreCase(name))
                .findFirst()
                .map(one -> " Did you mean " + one + "?")
                .orElse("");
        return cannotFire("there is no " + what + " " + name + "." + hint);
    }

    private static Optional<String> cannotFire(String why) {
        return Optional.of("The rule cannot fire: " + why);
    }
}
