-- Changes by staff. A row is written before billing is asked, and gets its result once.
create table staff_audit_event (
  id         text collate "C" not null primary key,
  time       timestamptz not null,
  actor_id   text not null,
  actor      text not null,
  action     text not null,
  org_id     text not null,
  result     text not null default 'unknown' check (result in ('success', 'failure', 'unknown')),
  details    text not null,
  request_id text not null
);
create index staff_audit_event_org on staff_audit_event (org_id, id);

alter table staff_audit_event enable row level security;
alter table staff_audit_event force row level security;
create policy staff_audit_event_read on staff_audit_event for select
  using (current_setting('app.staff', true) = 'on');
create policy staff_audit_event_add on staff_audit_event for insert
  with check (current_setting('app.staff', true) = 'on');
create policy staff_audit_event_end on staff_audit_event for update
  using (current_setting('app.staff', true) = 'on' and result = 'unknown')
  with check (current_setting('app.staff', true) = 'on');

grant select, insert, update (result) on staff_audit_event to ${app_role};
