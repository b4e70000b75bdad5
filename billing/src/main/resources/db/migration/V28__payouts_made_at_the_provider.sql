-- payout: the posting with which staff had already booked this refund, as the refund of a credit.
alter table payment_refund add column payout text;

-- credit_id: the credit that holds the money of a late win, if the charge has no invoice.
alter table payment_dispute add column credit_id text;
