package io.penstock.billing.catalog;

import io.penstock.support.problem.ProblemException;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The content of a valid catalogue file.
 *
 * @param taxRates percent by ISO 3166 country code
 * @param plans the versions of each plan, oldest first; the plans in the file's order
 */
public record PriceBook(
        Seller seller,
        String bankTransferInstructions,
        Map<String, CurrencyTerms> currencies,
        int paymentTermsDays,
        FirstPaidPlan firstPaidPlan,
        Map<String, BigDecimal> taxRates,
        String defaultPlan,
        Map<String, List<PlanVersion>> plans) {

    /** The plan of organisations that existed before billing. Every catalogue has it. */
    public static final String UNLIMITED_PLAN = "unlimited";

    /** What an organisation that has never paid needs to get a paid plan. */
    public enum FirstPaidPlan {
        /** Nothing: the plan starts at once and is invoiced. */
        INVOICE,
        /** A card, or a month's fee in advance. */
        PAYMENT,
        /** Staff assign the plan. */
        APPROVAL
    }

    public record Seller(String name, List<String> address, String country, String taxId) {}

    /** Amounts in minor units. */
    public record CurrencyTerms(long minimumCharge, long creditApprovalThreshold) {}

    public Optional<PlanVersion> newest(String key) {
        return Optional.ofNullable(plans.get(key)).map(List::getLast);
    }

    public Optional<PlanVersion> find(String key, int version) {
        return plans.getOrDefault(key, List.of()).stream()
                .filter(plan -> plan.version() == version)
                .findFirst();
    }

    /** A version that has been sold. Only a process that has not yet read the newest file can miss one. */
    public PlanVersion version(String key, int version) {
        return find(key, version)
                .orElseThrow(() -> new IllegalStateException(
                        "The catalogue of this process lacks version " + version + " of plan " + key));
    }

    public PlanVersion defaultVersion() {
        return plans.get(defaultPlan).getLast();
    }

    /** Whether anybody who signs up gets this plan. An operator who makes `unlimited` the default trusts its tenants. */
    public boolean isFree(PlanVersion plan) {
        return plan.key().equals(defaultPlan) && !defaultPlan.equals(UNLIMITED_PLAN);
    }

    /** The newest version of every plan. */
    public List<PlanVersion> offers() {
        return plans.values().stream().map(List::getLast).toList();
    }

    /** Without the versions after {@code last}, and without moves. */
    PriceBook upTo(int last) {
        Map<String, List<PlanVersion>> earlier = new LinkedHashMap<>();
        plans.forEach((key, versions) -> earlier.put(
                key,
                versions.stream()
                        .filter(plan -> plan.version() <= last)
                        .map(PlanVersion::withoutMove)
                        .toList()));
        return new PriceBook(
                seller,
                bankTransferInstructions,
                currencies,
                paymentTermsDays,
                firstPaidPlan,
                taxRates,
                defaultPlan,
                Collections.unmodifiableMap(earlier));
    }

    /** A currency that the catalogue does not list has no minimum charge, and every credit in it needs approval. */
    public CurrencyTerms terms(String currency) {
        return currencies.getOrDefault(currency, new CurrencyTerms(0, 0));
    }

    /** The currency that a caller asked for, or the first one if none is named. */
    public String currency(String asked) {
        Set<String> offered = currencies.keySet();
        String currency = asked == null || asked.isBlank()
                ? offered.iterator().next()
                : asked.strip().toUpperCase(Locale.ROOT);
        if (!offered.contains(currency)) {
            throw ProblemException.invalid("currency", "one of " + String.join(", ", offered));
        }
        return currency;
    }
}
