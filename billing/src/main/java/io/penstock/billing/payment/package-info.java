/**
 * Payments and refunds. A unique index allows one card payment without an outcome for each invoice.
 *
 * <p>A card charge takes two calls. The first creates an unconfirmed PaymentIntent, which moves no money. Its id is
 * committed, and the second call confirms it. A PaymentIntent succeeds at most once and can always be read by id, so a
 * lost answer is resolved by reading, also after Stripe has forgotten the idempotency key. A charge that has moved no
 * money after an hour is cancelled at Stripe before the next attempt starts. A refund is looked up by its id in the
 * metadata before it is made. Webhooks are verified and stored in {@code webhook_inbox}; only the object's id is taken
 * from them.
 *
 * <p>Before the first call, {@code ChargeWitness} lists the customer's PaymentIntents. One that billing lacks shows that the
 * database has gone back, and holds billing.
 *
 * <p>An event about a refund or a dispute makes billing read all refunds and disputes of that charge and book the
 * difference. {@code ProviderPoll} queues the same event for each one that the books lack.
 *
 * <p>An upgrade is charged before its invoice exists ({@code chargeUpfront}) and booked in the transaction that changes
 * the plan ({@code applyUpfront}). A charge that is not booked within 10 minutes is refunded. If the bank asks for
 * authentication, the charge waits for 30 minutes, and the customer's repeated request books it.
 */
package io.penstock.billing.payment;
