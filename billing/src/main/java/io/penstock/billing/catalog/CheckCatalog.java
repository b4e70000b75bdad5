package io.penstock.billing.catalog;

import java.io.PrintStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Currency;
import java.util.List;

/** Checks a catalogue file without the service or its database, so it cannot tell which versions have been sold. */
public final class CheckCatalog {
    private CheckCatalog() {}

    public static void main(String[] args) {
        System.exit(run(args, System.out, System.err));
    }

    /** The exit status: 0 for a valid file, 1 for a mistake in it, 2 for wrong arguments. */
    static int run(String[] args, PrintStream out, PrintStream err) {
        if (args.length != 1) {
            err.println("Give the path of one catalogue file.");
            return 2;
        }
        try {
            CatalogFile file = CatalogFile.parse(args[0], CatalogFile.read(Path.of(args[0])));
            PriceBook book = file.book();
            out.println(args[0] + " is valid. Plans: "
                    + String.join(", ", book.plans().keySet()) + ". Currencies: "
                    + String.join(", ", book.currencies().keySet()) + ".");
            printWorstCases(book, file.unitCosts(), out);
            printLosses(book, file.unitCosts(), out);
            return 0;
        } catch (CatalogException e) {
            err.println(e.getMessage());
            return 1;
        }
    }

    /** The newest version of each plan gets its rows, and the others a line. */
    private static void printWorstCases(PriceBook book, UnitCosts costs, PrintStream out) {
        out.printf(
                "%nThe most that an organisation's traffic and data cost you in a month beyond what it is charged for"
                        + " use, on %s nodes%s:%n",
                costs.nodes(), costs.equals(UnitCosts.ASSUMED) ? " and at the shipped unit_costs" : "");
        for (List<PlanVersion> versions : book.plans().values()) {
            out.println();
            for (PlanVersion plan : versions.reversed()) {
                WorstCase worst = WorstCase.of(plan, costs);
                out.printf("%s, version %s: %s%n", plan.key(), plan.version(), total(worst, costs));
                if (plan.equals(versions.getLast())) {
                    worst.rows().stream().filter(row -> row.cost() != null).forEach(row -> print(row, costs, out));
                    if (plan.trialDays() > 0) {
                        out.printf(
                                "%s, in a trial: %s%n", plan.key(), total(WorstCase.ofTrial(book, plan, costs), costs));
                    }
                    if (plan.priced()) {
                        printUnpaid(book, plan, costs, out);
                    }
                }
            }
        }
    }

    private static void printUnpaid(PriceBook book, PlanVersion plan, UnitCosts costs, PrintStream out) {
        WorstCase worst = WorstCase.ofUnpaid(book, plan, book.defaultVersion(), costs);
        out.printf("%s, in all until a first payment: %s%n", plan.key(), inFees(worst, plan, costs));
        worst.rows().stream().filter(row -> row.cost() != null).forEach(row -> print(row, costs, out));
        for (PlanVersion cheaper : book.offers()) {
            if (cheaper.isPublic()
                    && cheaper.priced()
                    && UnpaidTerms.firstPayment(book, cheaper, costs.currency())
                            < UnpaidTerms.firstPayment(book, plan, costs.currency())) {
                out.printf(
                        "%s, in all if only %s is paid for: %s%n",
                        plan.key(), cheaper.key(), inFees(WorstCase.ofUnpaid(book, plan, cheaper, costs), plan, costs));
            }
        }
    }

    private static String inFees(WorstCase worst, PlanVersion plan, UnitCosts costs) {
        BigDecimal fee = Losses.fee(plan, costs.currency());
        return total(worst, costs)
                + worst.total()
                        .filter(_ -> fee.signum() > 0)
                        .map(cost -> ", " + cost.divide(fee, 1, RoundingMode.UP) + " times its fee")
                        .orElse("");
    }

    /** A version whose subscribers are being moved is left out. */
    private static void printLosses(PriceBook book, UnitCosts costs, PrintStream out) {
        List<String> lines = new ArrayList<>();
        for (PlanVersion plan :
                book.plans().values().stream().flatMap(List::stream).toList()) {
            if (plan.moveTo() == null) {
                String name = "  " + plan.key() + ", version " + plan.version() + ": ";
                Losses.of(plan, costs).forEach(loss -> lines.add(name + loss));
                Losses.unchecked(plan, costs)
                        .forEach(currency -> lines.add(name + "no fee gives a rate of exchange for " + currency));
            }
        }
        out.println();
        out.println(
                lines.isEmpty()
                        ? "No price for further use is below its cost, apart from versions with move_to."
                        : "Prices for further use that are below their cost, or cannot be compared with it:");
        lines.forEach(out::println);
    }

    private static String total(WorstCase worst, UnitCosts costs) {
        return worst.total()
                .map(cost -> amount(cost, costs) + " " + costs.currency())
                .orElse("no bound, because of " + String.join(", ", worst.unbounded()));
    }

    private static void print(WorstCase.Row row, UnitCosts costs, PrintStream out) {
        String gigabytes = row.gigabytes().setScale(1, RoundingMode.HALF_UP).toPlainString();
        out.printf("  %-24s %8s GB %9s  %s%n", row.name(), gigabytes, amount(row.cost(), costs), row.bound());
    }

    private static String amount(BigDecimal cost, UnitCosts costs) {
        int digits = Currency.getInstance(costs.currency()).getDefaultFractionDigits();
        return cost.setScale(digits, RoundingMode.HALF_UP).toPlainString();
    }
}
