-- Fills the columns that are null in accounts of releases before 0.6.0.
alter table account no force row level security;

update account set plan_tags = '' where plan_tags is null;

-- This is what the broker allows without a tag, so the claims stay as they are.
update account set archive_bytes = case when pooled then 0 else -1 end where archive_bytes is null;

-- A limit counts as chosen if it differs from the default of that time. The second and third account on the Free plan got a
-- quarter of the pooled defaults. The limits of tiers count as in AccountShare, and as none if all tiers lack room.
with old as (
  select id, limits::jsonb as limits from account where chosen_limits is null
), tier as (
  select old.id, t.value as limits, case when t.key ~ '^R[1-9]$' then substr(t.key, 2)::int else 1 end as replicas,
    bool_or((t.value ->> 'storage_bytes')::numeric <> 0 or (t.value ->> 'memory_bytes')::numeric <> 0)
      over (partition by old.id) as has_room
  from old, jsonb_each(case
    when jsonb_typeof(old.limits -> 'jetstream') = 'object' then jsonb_build_object('', old.limits -> 'jetstream')
    when jsonb_typeof(old.limits -> 'tiers') = 'object' then old.limits -> 'tiers' end) t
), usual (name, amount, pooled) as (
  values ('connections', 100, true), ('leaf_nodes', 4, false), ('subscriptions', 10000, false),
    ('payload_bytes', 1048576, false), ('imports', 20, false), ('exports', 20, false), ('storage_bytes', 10737418240, true),
    ('memory_bytes', 268435456, true), ('streams', 100, true), ('consumers', 1000, true), ('max_ack_pending', 20000, false)
), own as (
  -- The amount is null where a tier is unlimited.
  select old.id, usual.*, coalesce((old.limits ->> usual.name)::numeric, (
    select case
      when usual.name like '%bytes' then case when min(given) >= 0 then sum(given * replicas) end
      when min(given) > 0 then case when usual.pooled then sum(given) else max(given) end end
    from (select replicas, coalesce((tier.limits ->> usual.name)::numeric, 0) as given
          from tier where tier.id = old.id and has_room) parts)) as given
  from old, usual
)
update account set chosen_limits = chosen.names
  from (select id, coalesce(string_agg(name, ',' order by name collate "C")
          filter (where given is null or (given <> amount and not (pooled and given = amount / 4))), '') as names
        from own group by id) chosen
  where account.id = chosen.id;

alter table account force row level security;
alter table account
  alter plan_tags set default '', alter plan_tags set not null,
  alter archive_bytes set default 0, alter archive_bytes set not null,
  alter chosen_limits set default '', alter chosen_limits set not null;
