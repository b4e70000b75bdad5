package io.penstock.billing.customer;

/** The characters that invoices can show. */
public interface Printable {
    boolean prints(int codePoint);
}
