alter table auth_callout add column adopted_sentinel_keys text not null default '';

-- An account whose last tenant-held key is gone needs a new tag in its claims.
update account a set revision = revision + 1
where identities_revision is not null and state in ('ACTIVE', 'SUSPENDED')
  and not exists (select from signing_key_group g where g.account_id = a.account_id
                  and g.tenant_key is not null and not g.tenant_key_removed and g.state = 'ACTIVE');
