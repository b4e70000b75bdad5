package io.penstock.billing.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.inject.Singleton;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;

/**
 * Edits the running service's catalogue: the first versions of the shipped plans, with tax rates for NZ (15%) and IS (24%) and with the plans
 * that tests add. Sold plans cannot be removed, so {@link #withdraw} only hides them.
 */
@Singleton
public class TestingCatalog {
    private final Catalog catalog;
    private final Map<String, String> versions = new LinkedHashMap<>();
    private final Map<String, Boolean> onSale = new LinkedHashMap<>();
    private String firstPaidPlan = "invoice";
    private String defaultPlan = "free";

    TestingCatalog(Catalog catalog) {
        this.catalog = catalog;
    }

    /** One version on one line, with the same price in every currency. {@code more} are further keys. */
    public static String version(int number, int price, String more) {
        return "{ version: %d, price: { USD: %2$d, EUR: %2$d, GBP: %2$d, JPY: %2$d }, limits: unlimited, dunning: none, %3$s }"
                .formatted(number, price, more);
    }

    /** The shipped file without later versions of its plans, so that tests do not change when one is added. */
    static String firstVersions() {
        return new String(CatalogFile.shipped(), UTF_8)
                .replaceAll("(?m)^ {6}- version: (?!1$).*\\n(?: {8}.*\\n)+", "")
                .replaceAll(" +move_to: \\d+\n", "");
    }

    /** Returns the new plan's key. */
    public String add(String... planVersions) {
        String key = "test-" + UUID.randomUUID().toString().substring(0, 8);
        onSale.put(key, true);
        set(key, planVersions);
        return key;
    }

    public void set(String key, String... planVersions) {
        versions.put(key, String.join(", ", planVersions));
        load();
    }

    /** Holds until {@link #withdraw}. */
    public void firstPaidPlan(String choice) {
        firstPaidPlan = choice;
        load();
    }

    /** Holds until {@link #withdraw}. */
    public void defaultPlan(String key) {
        defaultPlan = key;
        load();
    }

    public void withdraw() {
        defaultPlan = "free";
        firstPaidPlan = "invoice";
        onSale.replaceAll((key, offered) -> false);
        load();
    }

    private void load() {
        catalog.replace("plans.yaml", text().getBytes(UTF_8));
    }

    String text() {
        StringBuilder text =
                new StringBuilder(firstVersions().replace("tax_rates:", "tax_rates: { NZ: 15%, IS: 24% }"));
        versions.forEach(
                (key, list) -> text.append("  %s: { name: Test, description: Test, public: %s, versions: [%s] }\n"
                        .formatted(key, onSale.get(key), list)));
        return text.toString()
                .replace("default_plan: free", "default_plan: " + defaultPlan)
                .replace("# first_paid_plan: payment", "first_paid_plan: " + firstPaidPlan);
    }
}
