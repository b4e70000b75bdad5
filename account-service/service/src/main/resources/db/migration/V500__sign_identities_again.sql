-- Release 0.3.0 signed accounts without their tenant-held keys and callout while it ran beside 0.4.0.
-- Release 0.6.0 still looks for such accounts, so drop the index account_signed_without_identities one release later.
update account set revision = revision + 1
where identities_revision <> signed_revision and revision = signed_revision and state in ('ACTIVE', 'SUSPENDED');
