-- The claims' tags that name the streams with rejecting schema bindings, separated by commas. An account's next sample fills it.
alter table account add column bound_tags text not null default '';
