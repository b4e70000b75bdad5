package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.web.SubjectPatterns;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.problem.ProblemException.InvalidParameter;
import jakarta.annotation.Nullable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Where messages on a subject of the account go instead. */
@Schema(input = true)
public record SubjectMapping(
        @Doc(maxLength = 255, required = true) String subject,

        @Doc(value = "Weights of a cluster add up to at most 100.", minItems = 1, required = true)
        List<Destination> destinations) {
    private static final int MOST = 1000;

    /** A destination; `weight` in percent, 100 when null; `cluster` null for everywhere. */
    @Schema(name = "MappingDestination", input = true)
    public record Destination(
            @Doc(value = "$1 and {{wildcard(1)}} refer to wildcards.", maxLength = 255, required = true)
            String subject,

            @Doc(value = "Percent.", minimum = 1, maximum = 100, byDefault = "100")
            Long weight,

            @Nullable @Doc(value = "Only in this cluster.", maxLength = 255)
            String cluster) {}

    /** The mappings with defaults filled in. Fails with 422 when one is not possible. */
    public static List<SubjectMapping> checked(List<SubjectMapping> given) {
        List<InvalidParameter> wrong = new ArrayList<>();
        Set<String> sources = new HashSet<>();
        if (given.size() > MOST) {
            wrong.add(at("mappings", "size", "at most " + MOST));
        }
        List<SubjectMapping> out = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            String field = "mappings[" + i + "]";
            SubjectMapping one = given.get(i);
            if (one == null
                    || one.subject() == null
                    || one.destinations() == null
                    || one.destinations().isEmpty()) {
                wrong.add(at(field, "required", "needs `subject` and at least one destination"));
                continue;
            }
            if (!SubjectPatterns.isOwn(one.subject()) || !sources.add(one.subject())) {
                wrong.add(at(field + ".subject", "subject", "a subject of your own, once"));
            }
            out.add(new SubjectMapping(one.subject(), destinations(one, field, wrong)));
        }
        if (!wrong.isEmpty()) {
            throw ProblemException.invalid(ErrorCode.VALIDATION_FAILED, wrong);
        }
        return out;
    }

    private static List<Destination> destinations(SubjectMapping one, String at, List<InvalidParameter> wrong) {
        Map<String, Long> totals = new HashMap<>();
        List<Destination> out = new ArrayList<>();
        for (int i = 0; i < one.destinations().size(); i++) {
            String field = at + ".destinations[" + i + "]";
            Destination to = one.destinations().get(i);
            if (to == null || to.subject() == null || !SubjectPatterns.isDestination(to.subject())) {
                wrong.add(at(field + ".subject", "subject", "a subject, in which $1 and {{…}} refer to wildcards"));
                continue;
            }
            long weight = to.weight() == null ? 100 : to.weight();
            String cluster = to.cluster() == null ? "" : to.cluster();
            if (weight < 1 || weight > 100) {
                wrong.add(at(field + ".weight", "range", "from 1 to 100 percent"));
            }
            if (totals.merge(cluster, weight, Long::sum) > 100) {
                wrong.add(at(at + ".destinations", "sum", "weights add up to at most 100"));
            }
            out.add(new Destination(to.subject(), weight, to.cluster()));
        }
        return out;
    }

    private static InvalidParameter at(String field, String rule, String reason) {
        return new InvalidParameter(field, rule, reason, "body");
    }
}
