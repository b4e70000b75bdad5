package io.penstock.billing.dunning;

import java.time.Instant;

/** A suspension by staff. Only staff lift it. */
public record Suspension(Reason reason, Instant since) {
    /** What the organisation and its clients are told. */
    public enum Reason {
        /** It broke the terms of service. */
        ABUSE,
        /** The law or an authority requires it. */
        LEGAL,
        /** Any other cause. */
        OTHER;

        /** What the suspension means, for the customer. */
        public String message() {
            String cause = switch (this) {
                case ABUSE -> " for abuse";
                case LEGAL -> " for legal reasons";
                case OTHER -> "";
            };
            return "Our staff have suspended this organisation" + cause
                    + ". Clients cannot connect. All data is kept. Contact support.";
        }
    }
}
