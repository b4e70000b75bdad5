package io.penstock.billing.customer;

import java.util.List;

/** The currencies in which the service sells. */
public interface Currencies {
    /** ISO 4217 codes. New customers get the first. */
    List<String> offered();
}
