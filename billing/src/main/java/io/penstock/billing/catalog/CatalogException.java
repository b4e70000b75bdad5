package io.penstock.billing.catalog;

/** A mistake in the catalogue file. The message is {@code file:line: what is wrong} and needs no stack trace. */
public final class CatalogException extends RuntimeException {
    private static final long serialVersionUID = 1;

    CatalogException(String file, int line, String problem) {
        super(file + ":" + line + ": " + problem, null, false, false);
    }

    CatalogException(String file, String problem) {
        super(file + ": " + problem, null, false, false);
    }
}
