package io.penstock.billing.usage;

import java.math.BigInteger;
import java.time.Instant;

/** One account's quantity of one meter in one hour, in raw units. */
public record UsageHour(Instant hour, String accountId, String accountName, BigInteger quantity, boolean estimated) {
    /** Where the list continues after this row. */
    public String cursor() {
        return hour.getEpochSecond() + ":" + accountId;
    }
}
