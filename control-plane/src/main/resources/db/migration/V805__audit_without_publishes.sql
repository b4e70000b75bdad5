-- The audit log's first page leaves out what tokens published, and must not read all of that to find the rest.
create index audit_event_without_publishes on audit_event (org_id, id)
  where token_id is null
     or action not in ('message.published', 'message.requested', 'kv_entry.put', 'counter.incremented', 'schedule.created');
