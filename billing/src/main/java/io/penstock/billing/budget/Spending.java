package io.penstock.billing.budget;

import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Shares;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.subscription.Estimate;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.usage.Meter;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * What an organisation and its projects have spent this month, for one transaction. Projects and the forecast are read
 * when first needed. A null project id means the whole organisation, whose amounts include the plan's fee.
 */
final class Spending {
    private final String orgId;
    private final UsageTotals totals;
    private final Function<Usage, Estimate> rating;
    private final Estimate estimate;
    private final FirstPayment.Awaited awaited;
    private final Instant now;
    private Map<String, Usage> projects;
    private Forecast forecast;

    Spending(
            String orgId,
            UsageTotals totals,
            Function<Usage, Estimate> rating,
            FirstPayment.Awaited awaited,
            Instant now) {
        this.orgId = orgId;
        this.totals = totals;
        this.rating = rating;
        this.awaited = awaited;
        this.estimate = rating.apply(Usage.NONE);
        // The month may have ended since the rating read the clock.
        this.now =
                now.isBefore(estimate.period().end()) ? now : estimate.period().end();
    }

    Instant now() {
        return now;
    }

    BillingPeriod period() {
        return estimate.period();
    }

    Estimate estimate() {
        return estimate;
    }

    /** Empty unless the plan waits for a first payment. */
    Optional<FirstPayment.Awaited> awaited() {
        return Optional.ofNullable(awaited);
    }

    /** The caps that end with the first payment. */
    List<Estimate.Cap> unpaidCaps() {
        return awaited == null ? List.of() : awaited.caps();
    }

    Estimate estimateWith(Usage more) {
        return rating.apply(more);
    }

    long spent(String projectId) {
        return total(estimate, projectId);
    }

    /** The charges for traffic and storage, which go on rising until a restriction is in force. */
    long traffic(String projectId) {
        Predicate<Estimate.Meter> additive = meter -> !meter.meter().equals(Meter.CONNECTIONS_MAX.key());
        return projectId == null
                ? estimate.meters().stream()
                        .filter(additive)
                        .mapToLong(Estimate.Meter::amount)
                        .sum()
                : shares(estimate, additive).getOrDefault(projectId, 0L);
    }

    /** A project is expected to keep the share of each meter that it has had this month. */
    long expected(String projectId) {
        return total(estimateWith(forecast().expected()), projectId);
    }

    Forecast forecast() {
        if (forecast == null) {
            Instant openHour = now.truncatedTo(ChronoUnit.HOURS);
            forecast = Forecast.of(
                    totals.byHour(orgId, openHour.minus(Forecast.HISTORY), openHour.plus(1, ChronoUnit.HOURS)),
                    totals.firstHour(orgId).orElse(openHour),
                    now,
                    period().end());
        }
        return forecast;
    }

    /** The usage charges by project id. They add up to the estimate's. */
    Map<String, Long> byProject() {
        return shares(estimate, _ -> true);
    }

    private long total(Estimate of, String projectId) {
        return projectId == null ? of.total() : shares(of, _ -> true).getOrDefault(projectId, 0L);
    }

    /** Use on a free plan or in a trial causes no charge, so it gives a project no share of one. */
    private Map<String, Usage> readProjects() {
        Map<String, Usage> read = new TreeMap<>();
        for (Interval span : estimate.paid().isEmpty() ? List.of(Interval.of(period())) : estimate.paid()) {
            totals.byProject(orgId, span.from(), span.to())
                    .forEach((id, used) -> read.merge(
                            id, used, (a, b) -> a.plus(b).withConnections(a.connections() + b.connections())));
        }
        return read;
    }

    /** Divides each meter's charge in proportion to the projects' use of that meter. */
    private Map<String, Long> shares(Estimate of, Predicate<Estimate.Meter> counted) {
        if (projects == null) {
            projects = readProjects();
        }
        List<String> ids = List.copyOf(projects.keySet());
        Map<String, Long> shares = new LinkedHashMap<>();
        ids.forEach(id -> shares.put(id, 0L));
        for (Estimate.Meter meter : of.meters()) {
            List<BigInteger> weights =
                    ids.stream().map(id -> projects.get(id).of(meter.meter())).toList();
            if (counted.test(meter) && weights.stream().anyMatch(weight -> weight.signum() > 0)) {
                List<BigInteger> parts = Shares.split(BigInteger.valueOf(meter.amount()), weights);
                for (int i = 0; i < ids.size(); i++) {
                    shares.merge(ids.get(i), parts.get(i).longValueExact(), Long::sum);
                }
            }
        }
        return shares;
    }
}
