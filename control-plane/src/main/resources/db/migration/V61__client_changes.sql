-- A change of a NATS client is in the audit log once, however often account-service hands it over.
create unique index audit_event_client_change on audit_event (org_id, request_id) where actor_kind = 'client';

-- Such a change names only its account. Background work may look up the organisation of the one account that it names.
create policy resource_locator_client_change on resource_locator for select
  using (app_worker() and id = current_setting('app.account_id', true));
