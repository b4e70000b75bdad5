-- The identity provider's last answer about the person. It holds while the provider is away.
alter table app_user add column login_disabled boolean not null default false;
