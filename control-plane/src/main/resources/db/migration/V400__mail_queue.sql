-- Mails to people. source is the organisation or person that caused the mail. due_at is null once it is sent.
create table queued_mail (
  id         uuid primary key default gen_random_uuid(),
  source     text not null,
  recipient  text not null,
  subject    text not null,
  body       text not null,
  created_at timestamptz not null default now(),
  attempts   integer not null default 0,
  due_at     timestamptz default now()
);
create index queued_mail_due on queued_mail (due_at) where due_at is not null;
create index queued_mail_source on queued_mail (source, recipient);
create index queued_mail_age on queued_mail (created_at);

alter table queued_mail enable row level security;
alter table queued_mail force row level security;
create policy queued_mail_own on queued_mail
  using (source in (app_org(), app_user_id()) or app_worker())
  with check (source in (app_org(), app_user_id()) or app_worker());

grant select, insert, update, delete on queued_mail to ${app_role};
