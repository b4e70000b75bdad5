-- Whose session it is, and when the person signed in by the identity provider's clock. Null in sessions of 0.6.0.
alter table login_session add column sub text, add column signed_in_at timestamptz;
create index login_session_sub on login_session (sub);

-- Who has hidden an account's checklist. 0.6.0 hid it for everybody, in account.onboarding_dismissed_at.
create table onboarding_dismissal (
  account_id   text not null references account on delete cascade,
  principal_id text not null,
  org_id       text not null references organization,
  primary key (account_id, principal_id)
);
grant select, insert on onboarding_dismissal to ${app_role};

-- Row-level security binds the owner too, so it is lifted for these statements.
alter table account no force row level security;
alter table membership no force row level security;
alter table invitation no force row level security;

insert into onboarding_dismissal (account_id, principal_id, org_id)
  select a.id, m.user_id, a.org_id from account a join membership m on m.org_id = a.org_id
  where a.onboarding_dismissed_at is not null;

-- Invitations that a removed member received before joining, and could still use.
update invitation i set state = 'revoked', version = version + 1
  where state = 'pending' and exists (
    select from invitation used
    where used.org_id = i.org_id and used.email = i.email and used.accepted_at >= i.last_sent_at
      and not exists (select from membership m where m.org_id = i.org_id and m.user_id = used.accepted_by));

alter table account force row level security;
alter table membership force row level security;
alter table invitation force row level security;

alter table onboarding_dismissal enable row level security;
alter table onboarding_dismissal force row level security;
create policy onboarding_dismissal_tenant on onboarding_dismissal
  using (org_id = app_org()) with check (org_id = app_org());
