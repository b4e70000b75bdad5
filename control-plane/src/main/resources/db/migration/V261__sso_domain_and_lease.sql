alter table organization
  -- What the claim hd of the provider's ID tokens must be.
  add column sso_domain text,
  -- Set while one call changes the provider in Keycloak.
  add column sso_lease_until timestamptz;
