package io.penstock.billing.catalog;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The most that one organisation's traffic and data can cost the operator, in a month without being charged or before it first pays. Pure. */
record WorstCase(List<Row> rows) {
    /** The time that is assumed from passing an allowance until its restriction holds on the nodes. */
    static final int SECONDS_TO_ENFORCE = 30;

    private static final int GB_DIGITS = 9;

    /** From the start of the longest month to its invoice. */
    private static final int DAYS_TO_INVOICE = 34;

    /** From {@code pending_deletion}: up to 7 days until the control plane's next check, 30 of notice, and 2 for its steps. */
    private static final int DAYS_TO_DELETE = 39;

    private static final BigDecimal DAYS_A_MONTH = BigDecimal.valueOf(30);

    /**
     * @param gigabytes null if nothing bounds it, like {@code cost}
     * @param bound what bounds it
     */
    record Row(String name, BigDecimal gigabytes, BigDecimal cost, String bound) {
        static Row of(String name, BigDecimal gigabytes, BigDecimal unitCost, String bound) {
            return new Row(name, gigabytes, gigabytes.multiply(unitCost), bound);
        }

        static Row unbounded(String name) {
            return new Row(name, null, null, "no cap, limit or price");
        }
    }

    /** In a trial, every allowance of traffic is a cap, storage is free up to its limit, and the rates are the unpaid ones. */
    static WorstCase ofTrial(PriceBook book, PlanVersion plan, UnitCosts costs) {
        Map<PricedMeter, MeterTerms> capped = new EnumMap<>(PricedMeter.class);
        plan.meters().forEach((meter, terms) -> {
            if (meter.traffic()) {
                capped.put(meter, capped(terms.included()));
            }
        });
        return of(UnpaidTerms.of(book, plan, book.defaultVersion()).plan().limits(), capped, costs);
    }

    /**
     * The whole time on a paid plan without a first payment. Its caps hold once, whatever the months. Storage and archive
     * are full from the first day until the control plane deletes them.
     *
     * @param covered the dearest plan that is paid for, or the default plan
     */
    static WorstCase ofUnpaid(PriceBook book, PlanVersion plan, PlanVersion covered, UnitCosts costs) {
        UnpaidTerms terms = UnpaidTerms.of(book, plan, covered);
        Map<PricedMeter, MeterTerms> capped = new EnumMap<>(PricedMeter.class);
        terms.caps().forEach((meter, cap) -> capped.put(meter, capped(cap)));
        List<String> stored = List.of(PricedMeter.STORAGE.key(), PricedMeter.ARCHIVE.key());
        return new WorstCase(of(terms.plan().limits(), capped, costs).rows().stream()
                .map(row -> stored.contains(row.name()) ? keptUntilDeletion(row, book, plan) : row)
                .toList());
    }

    private static Row keptUntilDeletion(Row month, PriceBook book, PlanVersion plan) {
        if (month.cost() == null || month.cost().signum() == 0) {
            return month;
        }
        if (plan.dunning() == null) {
            return Row.unbounded(month.name());
        }
        int days =
                DAYS_TO_INVOICE + book.paymentTermsDays() + plan.dunning().pendingDeletionAfterDays() + DAYS_TO_DELETE;
        BigDecimal cost = month.cost().multiply(BigDecimal.valueOf(days)).divide(DAYS_A_MONTH, MathContext.DECIMAL64);
        return new Row(month.name(), month.gigabytes(), cost, month.bound() + " for " + days + " days");
    }

    private static MeterTerms capped(BigDecimal cap) {
        return new MeterTerms(cap, true, null, null, List.of());
    }

    static WorstCase of(PlanVersion plan, UnitCosts costs) {
        return of(plan.limits(), plan.meters(), costs);
    }

    private static WorstCase of(Map<String, Long> limits, Map<PricedMeter, MeterTerms> meters, UnitCosts costs) {
        List<Row> rows = new ArrayList<>();
        for (PricedMeter meter : PricedMeter.values()) {
            if (meter != PricedMeter.CONNECTIONS) {
                rows.add(row(limits, meter, meters.get(meter), costs));
            }
        }
        if (meters.values().stream().anyMatch(MeterTerms::capped)) {
            BigDecimal write = costs.of(PricedMeter.WRITES);
            rows.add(overshoot(
                    limits,
                    costs,
                    "bytes_per_second",
                    costs.of(PricedMeter.INGRESS).add(write)));
            // Mirrors and sources copy at this rate too.
            rows.add(overshoot(
                    limits,
                    costs,
                    "egress_bytes_per_second",
                    costs.of(PricedMeter.EGRESS).add(write)));
        }
        return new WorstCase(List.copyOf(rows));
    }

    /** Empty if a row has no bound. */
    Optional<BigDecimal> total() {
        return unbounded().isEmpty()
                ? Optional.of(rows.stream().map(Row::cost).reduce(BigDecimal.ZERO, BigDecimal::add))
                : Optional.empty();
    }

    List<String> unbounded() {
        return rows.stream().filter(row -> row.cost() == null).map(Row::name).toList();
    }

    private static Row row(Map<String, Long> limits, PricedMeter meter, MeterTerms terms, UnitCosts costs) {
        BigDecimal unitCost = costs.of(meter);
        if (terms != null && terms.priced()) {
            return Row.of(meter.key(), terms.included(), unitCost, "included; more is charged");
        }
        if (terms != null && terms.capped()) {
            // Writes and REST transfers end at the allowance, and the others only when clients are disconnected.
            int percent =
                    meter == PricedMeter.WRITES || meter == PricedMeter.REST ? 100 : MeterTerms.DISCONNECT_PERCENT;
            BigDecimal most = terms.included().multiply(BigDecimal.valueOf(percent, 2));
            return Row.of(meter.key(), most, unitCost, percent + " % of the cap");
        }
        String limit = meter == PricedMeter.STORAGE ? "storage_bytes" : Limits.ARCHIVE;
        if (meter.stored() && limits.get(limit) != Limits.UNLIMITED) {
            return Row.of(meter.key(), BigDecimal.valueOf(limits.get(limit), GB_DIGITS), unitCost, limit);
        }
        return unitCost.signum() == 0
                ? Row.of(meter.key(), BigDecimal.ZERO, unitCost, "costs nothing")
                : Row.unbounded(meter.key());
    }

    /** What all accounts move at a rate on all nodes until a restriction holds. */
    private static Row overshoot(Map<String, Long> limits, UnitCosts costs, String rate, BigDecimal unitCost) {
        long accounts = limits.get("accounts");
        if (!limits.containsKey(rate) || accounts == Limits.UNLIMITED) {
            return Row.unbounded(rate);
        }
        BigDecimal gigabytes = BigDecimal.valueOf(limits.get(rate), GB_DIGITS)
                .multiply(BigDecimal.valueOf(accounts))
                .multiply(BigDecimal.valueOf((long) costs.nodes() * SECONDS_TO_ENFORCE));
        return Row.of(rate, gigabytes, unitCost, SECONDS_TO_ENFORCE + " s until a cap holds");
    }
}
