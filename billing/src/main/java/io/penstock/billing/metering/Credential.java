package io.penstock.billing.metering;

import java.io.IOException;
import java.time.Instant;

/** A user of the metering account. */
record Credential(String jwt, String seed, Instant expiresAt) {
    /** Where credentials come from. */
    interface Source {
        Credential fetch() throws IOException, InterruptedException;
    }

    @Override
    public String toString() {
        return "Credential[expiresAt=" + expiresAt + "]";
    }
}
