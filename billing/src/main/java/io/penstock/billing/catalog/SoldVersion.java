package io.penstock.billing.catalog;

import java.util.Map;

/** The terms of a plan version when it got its first subscriber in a currency. */
record SoldVersion(String plan, int version, String currency, Map<String, String> terms) {}
