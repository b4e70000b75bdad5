package io.penstock.billing.usage;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.math.BigInteger;
import java.time.Instant;

/** One account's quantity of one meter in one hour, in raw units. */
public record UsageHour(
        Instant hour,
        String accountId,
        String accountName,
        @JsonFormat(shape = JsonFormat.Shape.STRING) BigInteger quantity,
        boolean estimated) {
    /** Where the list continues after this row. */
    public String cursor() {
        return hour.getEpochSecond() + ":" + accountId;
    }
}
