package io.penstock.billing.rating;

/**
 * What earlier invoices hold for an {@link Item}.
 *
 * @param seconds the time that the fee has been billed for
 * @param rated what the item was last rated at
 * @param charged what is left of that after voids and refunds, and so the most that can be credited
 */
public record Billed(long seconds, long rated, long charged) {
    static final Billed NOTHING = new Billed(0, 0, 0);
}
