-- The date of the person's password at the session's first check, by the identity provider's clock.
alter table login_session add column password_set_at timestamptz;
