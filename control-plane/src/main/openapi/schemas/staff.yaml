# Answers of billing and of the nodes, which the staff routes pass on.

StaffClusters:
  type: object
  required: [clusters]
  properties:
    clusters: {type: array, items: {$ref: '#/components/schemas/StaffCluster'}}

StaffCluster:
  type: object
  required: [region]
  properties:
    region: {type: string}
    balancer: {$ref: '#/components/schemas/BalancerPlan'}
    problem: {type: string, description: Why `balancer` is missing.}

BalancerPlan:
  type: object
  required: [leader, state, replace_after_seconds, nodes, moves_running, moves_waiting, moves, obstacles, started]
  properties:
    leader: {type: string, description: 'The metadata leader, which runs the balancer.'}
    state: {type: string, enum: [balanced, waiting, moving, blocked, paused, upgrading]}
    replace_after_seconds: {type: integer, format: int64}
    nodes: {type: array, items: {$ref: '#/components/schemas/BalancerNode'}}
    moves_running: {type: integer, format: int64}
    moves_waiting: {type: integer, format: int64}
    moves: {type: array, description: 'At most 200, running ones first.', items: {$ref: '#/components/schemas/BalancerMove'}}
    obstacles: {type: array, items: {$ref: '#/components/schemas/BalancerObstacle'}}
    started: {type: object, description: 'Moves that the leader''s process has started, by reason.', additionalProperties: {type: integer,
        format: int64}}

BalancerNode:
  type: object
  required: [name, zone, state, drain, used_bytes, capacity_bytes, busy_percent, replicas, leaders, single_replica_streams]
  properties:
    name: {type: string}
    zone: {type: string}
    state: {type: string, enum: [online, settling, offline, lost]}
    drain: {type: string, enum: [none, draining, drained]}
    used_bytes: {type: integer, format: int64}
    capacity_bytes: {type: integer, description: 0 while the node is offline., format: int64}
    busy_percent: {type: integer, description: Of its busiest loop., format: int64}
    replicas: {type: integer, description: Of groups that have streams., format: int64}
    leaders: {type: integer, format: int64}
    single_replica_streams: {type: integer, format: int64}

BalancerMove:
  type: object
  required: [kind, subject, from, to, bytes, reason, running]
  properties:
    kind: {type: string, enum: [replica, stream, leader]}
    subject: {type: string, description: 'A group, or an account and its stream.'}
    from: {type: string, description: A node or group; empty for a missing replica.}
    to: {type: string, description: A node or group; empty when a replica is dropped or a move is cancelled.}
    bytes: {type: integer, format: int64}
    reason: {type: string, enum: [node_lost, node_removed, drain, disk_full, hot_loop, spread, resumed, other]}
    running: {type: boolean}

BalancerObstacle:
  type: object
  required: [kind, node, message]
  properties:
    kind: {type: string, enum: [too_many_offline, no_quorum, no_node, no_room, single_replica, stream_too_large, disk_full, hot_loop,
        sick_node]}
    node: {type: string, description: Empty for the whole cluster.}
    message: {type: string}

StaffKeptItems:
  type: object
  required: [clusters]
  properties:
    clusters: {type: array, items: {$ref: '#/components/schemas/RegionKeptItems'}}

RegionKeptItems:
  type: object
  required: [region]
  properties:
    region: {type: string}
    problem: {type: string, description: Why the other fields are missing.}
    answered: {type: array, description: The nodes whose items are listed., items: {type: string}}
    silent: {type: array, description: 'Nodes that did not answer.', items: {type: string}}
    total: {type: integer, description: Also counts the items that are not listed., format: int64}
    items: {type: array, description: 'At most 1,000 of each node, urgent ones first.', items: {$ref: '#/components/schemas/KeptItem'}}

KeptItem:
  type: object
  required: [node, id, kind, account, stream, reason, path, messages, bytes, urgent, restorable]
  properties:
    node: {type: string}
    id: {type: string, description: Unique on its node.}
    kind: {type: string, enum: [missing_stream, unknown_stream, diverged_copy, files]}
    account: {type: string, description: The account's public key; empty unless the item is a stream.}
    stream: {type: string, description: Empty unless the item is a stream.}
    reason: {type: string}
    path: {type: string, description: Empty unless the item is a folder.}
    messages: {type: integer, description: -1 when unknown., format: int64}
    bytes: {type: integer, description: -1 when unknown., format: int64}
    urgent: {type: boolean, description: 'It may hold, or stand for, acknowledged messages that no served stream has.'}
    restorable: {type: boolean, description: Whether `penstock-admin store restore` can serve it again.}

Tenant:
  type: object
  required: [id, name, owner_emails, plan, standing, currency, month_to_date, balance_due, used, created_at, closed, throttled,
    profile_complete, use]
  properties:
    id: {type: string}
    name: {type: string}
    owner_emails: {type: array, items: {type: string}}
    plan: {$ref: '#/components/schemas/PlanRef'}
    standing: {$ref: '#/components/schemas/Standing'}
    currency: {$ref: '#/components/schemas/Currency'}
    month_to_date: {type: integer, description: In the minor unit of the currency., format: int64}
    balance_due: {type: integer, description: In the minor unit of the currency., format: int64}
    used: {type: object, description: 'What is handed out, by `LimitName`; -1 if an account is unlimited.', additionalProperties: {
        type: integer, format: int64}}
    created_at: {type: string, format: date-time}
    closed: {type: boolean, description: Its accounts are deleted. `standing` then only follows its invoices.}
    throttled: {type: boolean, description: An override holds a rate of messages or bytes below the plan's.}
    profile_complete: {type: boolean, description: 'Whether invoices will have a legal name, address and country.'}
    use: {$ref: '#/components/schemas/TenantUse'}

TenantUse:
  type: object
  description: What is really used. A tenant's figures are up to six minutes old.
  required: [traffic_bytes, stored_bytes, last_active_at]
  properties:
    traffic_bytes: {type: integer, description: In the last 24 hours., format: int64}
    stored_bytes: {type: integer, description: With replicas and the archive., format: int64}
    last_active_at: {type: [string, 'null'], description: The last hour with a connection or traffic., format: date-time}

TenantAccount:
  type: object
  description: '`use.last_active_at` looks back 30 days.'
  required: [id, name, public_key, deleted, use, month_traffic_bytes]
  properties:
    id: {type: string}
    name: {type: string}
    public_key: {type: [string, 'null']}
    deleted: {type: boolean}
    use: {$ref: '#/components/schemas/TenantUse'}
    month_traffic_bytes: {type: integer, description: In the last 30 days., format: int64}

LimitOverride:
  type: object
  required: [limit, value, expires_at, note]
  properties:
    limit: {$ref: '#/components/schemas/LimitName'}
    value: {type: integer, description: -1 is unlimited., format: int64}
    expires_at: {type: [string, 'null'], format: date-time}
    note: {type: [string, 'null']}

TenantDetail:
  type: object
  required: [tenant, limits, overrides, credits, invoices, tax_id, tax_status, accounts]
  properties:
    tenant: {$ref: '#/components/schemas/Tenant'}
    limits: {type: object, description: 'With overrides, by `LimitName`; -1 is unlimited.', additionalProperties: {type: integer,
        format: int64}}
    overrides: {type: array, items: {$ref: '#/components/schemas/LimitOverride'}}
    credits: {type: array, items: {$ref: '#/components/schemas/Credit'}}
    invoices: {type: array, items: {$ref: '#/components/schemas/InvoiceSummary'}}
    tax_id: {type: [string, 'null']}
    tax_status: {$ref: '#/components/schemas/TaxStatus'}
    accounts: {type: array, description: 'At most 200, the busiest first.', items: {$ref: '#/components/schemas/TenantAccount'}}

ReconciliationCheck:
  type: object
  required: [name, ok, detail]
  properties:
    name: {type: string}
    ok: {type: boolean}
    detail: {type: [string, 'null']}

Reconciliation:
  type: object
  required: [checked_at, checks]
  properties:
    checked_at: {type: string, format: date-time}
    checks: {type: array, items: {$ref: '#/components/schemas/ReconciliationCheck'}}
