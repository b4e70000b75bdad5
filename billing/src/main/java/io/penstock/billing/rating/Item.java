package io.penstock.billing.rating;

import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;

/** One thing to bill: a meter, or the fee if {@code meter} is null, for one phase in one month. */
public record Item(int phase, BillingPeriod period, PricedMeter meter) {}
