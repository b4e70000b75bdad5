-- credit_id: the credit that holds the amount of a refund that failed.
alter table payment_refund add column credit_id text;
create index payment_refund_payment on payment_refund (payment_id);

-- A dispute as billing last read it. `reversed` is what its loss took out of the books.
create table payment_dispute (
  id         text primary key,
  org_id     text not null,
  payment_id text not null,
  status     text not null,
  reversed   bigint not null check (reversed >= 0)
);
create index payment_dispute_payment on payment_dispute (payment_id);
call tenant_table('payment_dispute');

-- When the provider's refunds and disputes were last listed, and when that is due again.
create table provider_poll (
  name      text primary key,
  listed_at timestamptz,
  next_at   timestamptz not null,
  tries     integer not null default 0
);
insert into provider_poll (name, next_at) values ('cards', 'epoch');
call worker_table('provider_poll');

-- A void invoice stays as it is, but money that was paid for it and taken back can be billed again.
create or replace function refuse_invoice_change() returns trigger language plpgsql as $$
declare
  payment constant text[] := case when old.status = 'VOID' then '{amount_rebilled, amount_due}' else
    '{status, paid_at, amount_paid, amount_refunded, amount_reversed, amount_rebilled, amount_due, void_note}' end;
begin
  if to_jsonb(new) - payment <> to_jsonb(old) - payment
     or (old.status = 'PAID' and new.status = 'OPEN' and new.amount_reversed = old.amount_reversed)
     or new.amount_paid + new.amount_reversed < old.amount_paid + old.amount_reversed
     or new.amount_reversed < old.amount_reversed
     or new.amount_rebilled < old.amount_rebilled
     or new.amount_refunded < old.amount_refunded then
    raise exception 'invoice % is issued and cannot be changed', old.number;
  end if;
  return new;
end $$;
