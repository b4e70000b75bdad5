-- Whether the person has had a staff session. Only the identity provider knows who is staff now.
alter table app_user add column seen_as_staff boolean not null default false;
create index app_user_seen_as_staff on app_user (id) where seen_as_staff;
