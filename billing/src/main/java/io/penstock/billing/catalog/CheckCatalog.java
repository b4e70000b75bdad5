package io.penstock.billing.catalog;

import java.io.PrintStream;
import java.nio.file.Path;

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
            PriceBook book = CatalogFile.parse(args[0], CatalogFile.read(Path.of(args[0])))
                    .book();
            out.println(args[0] + " is valid. Plans: "
                    + String.join(", ", book.plans().keySet()) + ". Currencies: "
                    + String.join(", ", book.currencies().keySet()) + ".");
            return 0;
        } catch (CatalogException e) {
            err.println(e.getMessage());
            return 1;
        }
    }
}
