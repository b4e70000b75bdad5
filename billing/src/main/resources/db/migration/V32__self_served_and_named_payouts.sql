-- Whether the organisation signed up under the rule that deletes it if it never pays, and staff have assigned it no plan.
alter table subscription add column self_served boolean not null default false;

-- Staff name the way of a payout, so no refund at the provider is taken for one.
alter table payment_refund drop column payout;
