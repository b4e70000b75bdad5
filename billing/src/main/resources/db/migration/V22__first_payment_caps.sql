-- Whether a cap is used up that ends with the first payment, and not with the month.
alter table budget_watch add column until_first_payment boolean not null default false;
