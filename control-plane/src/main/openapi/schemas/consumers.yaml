# Consumer configuration and state, which are translated from the broker's JSON.

ConsumerName: {type: string, description: 1 to 255 bytes of UTF-8 without white space and without . * > / \. Percent-encoded in
    a path; cannot be changed later., pattern: '^[^\x00\t\n\f\r .*>/\\]{1,255}$', maxLength: 255}

ConsumerCreate:
  type: object
  description: Makes a durable consumer unless `inactive_threshold` is given.
  required: [name]
  additionalProperties: false
  examples:
  - {name: billing-worker, ack_policy: explicit, ack_wait: 30s, max_deliver: 5, filter_subjects: [orders.eu.>]}
  properties:
    name: {$ref: '#/components/schemas/ConsumerName', x-change: never}
    description: {type: string, maxLength: 4096}
    deliver_policy: {type: string, enum: [all, last, new, by_start_sequence, by_start_time, last_per_subject], x-change: never,
      x-default: all}
    opt_start_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', x-change: never}
    opt_start_time: {type: string, format: date-time, x-change: never}
    ack_policy: {type: string, enum: [explicit, all, none, flow_control], x-change: never, x-default: explicit}
    ack_wait: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h], x-server-default: true}
    max_deliver: {type: integer, format: int64, description: -1 is unlimited., x-minimum: -1, x-default: -1}
    backoff: {type: array, items: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go,
        examples: [72h]}}
    filter_subject: {type: string}
    filter_subjects: {type: array, items: {type: string}}
    replay_policy: {type: string, enum: [instant, original], x-change: never, x-default: instant}
    sample_freq: {type: string}
    max_ack_pending: {type: integer, format: int64, description: -1 is unlimited., x-minimum: -1, x-server-default: true}
    max_waiting: {type: integer, format: int64, x-change: never, x-default: 512}
    max_batch: {type: integer, format: int64}
    max_expires: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h]}
    max_bytes: {type: integer, format: int64, description: Bytes., x-unit: bytes}
    inactive_threshold: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h], x-server-default: true}
    num_replicas: {type: integer, format: int64, description: '0: as the stream.', x-default: 0}
    mem_storage: {type: boolean, x-change: never}
    headers_only: {type: boolean}
    deliver_subject: {type: string}
    deliver_group: {type: string}
    flow_control: {type: boolean, x-change: never}
    idle_heartbeat: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h], x-change: never}
    rate_limit_bps: {type: integer, format: int64}
    priority_groups: {type: array, items: {type: string}}
    priority_policy: {type: string, enum: [none, overflow, pinned_client, prioritized]}
    priority_timeout: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h], x-server-default: true}
    pause_until: {type: string, format: date-time}
    metadata: {type: object, additionalProperties: {type: string}}
    dead_letter_subject: {type: string, maxLength: 255, description: Messages that exhaust `max_deliver` or are terminated are
        stored by the stream that takes this subject. Kept as the metadata `penstock.dead_letter_subject`.}
    key_token: {type: integer, format: int64, minimum: 1, description: 'The values of this subject token (1 is the first) are keys, which
        take turns. Without `key_limit`, each key has one message in flight, in order. Kept as the metadata `penstock.key_token`.'}
    key_limit: {type: integer, format: int64, minimum: 1, description: 'Each key has at most this many messages with workers, up to 1000,
        in any order. Needs `key_token`. Kept as the metadata `penstock.key_limit`.'}
    rate: {type: string, examples: [50/s], description: 'The most deliveries in a time, including retries, such as `50/s`, `600/m` or
        `1000 per hour`. Kept as the metadata `penstock.rate`.'}
    hold: {type: string, format: duration-go, examples: [15m], description: 'A message stays with its worker while the worker is connected,
        for at most this time. When the worker disconnects, the message is delivered again at once. Kept as the metadata `penstock.hold`.'}
    nak_delay: {type: array, items: {type: string, format: duration-go, examples: [10s]}, description: 'Delays after a nak that names
        no delay, by delivery count; the last one repeats. Kept as the metadata `penstock.nak_delay`.'}
    managed_fields: {type: array, items: {type: string}, description: 'Fields that keep their values when an application declares the
        consumer again. A request without this list adds the fields that it sets. Send a shorter list to release fields.'}

ConsumerPatch:
  type: object
  description: 'Merge patch: null takes a field back to the broker''s default. A consumer has one filter setting: `filter_subject`
    or `filter_subjects` replaces whichever of the two it has, and null, "" or [] in either removes the filter unless the other
    one names a new filter.'
  additionalProperties: false
  x-fields: {of: ConsumerCreate, without: [name], nullable: true}
  properties:
    metadata: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}}

Consumer:
  type: object
  required: [account_id, stream_name, name, durable_name, deliver_policy, ack_policy, replay_policy, type, created_at, delivered,
    ack_floor, num_pending, num_ack_pending, num_redelivered, num_waiting, paused, pause_remaining, push_bound, cluster, etag]
  additionalProperties: true
  x-fields: {of: ConsumerCreate}
  properties:
    account_id: {type: string, pattern: '^acct_[0-9A-Z]{26}$', maxLength: 64, examples: [acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}
    stream_name: {$ref: '#/components/schemas/StreamName'}
    durable_name: {type: [string, 'null'], description: Same as the name for a durable consumer.}
    type: {type: string, enum: [pull, push]}
    created_at: {type: string, format: date-time}
    delivered: {$ref: '#/components/schemas/SequencePair'}
    ack_floor: {$ref: '#/components/schemas/SequencePair'}
    num_pending: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    num_ack_pending: {type: integer, format: int64}
    num_redelivered: {type: integer, format: int64}
    num_waiting: {type: integer, format: int64}
    paused: {type: boolean}
    pause_remaining: {type: [string, 'null'], description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go,
      examples: [72h]}
    push_bound: {type: boolean}
    standby: {type: boolean, description: 'True for a copy on a failover mirror, and for a consumer of a stream that such a mirror
        has superseded. It delivers nothing. Absent otherwise.'}
    cluster: {oneOf: [{$ref: '#/components/schemas/ClusterInfo'}, {type: 'null'}]}
    etag: {$ref: '#/components/schemas/ETag'}
    status: {oneOf: [{$ref: '#/components/schemas/ConsumerStatus'}, {type: 'null'}], description: Only with `include_status=true`.}
    priority_groups_state: {type: array, items: {$ref: '#/components/schemas/PriorityGroupState'}}
    lag_messages: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: '`num_pending` plus `num_ack_pending`.
        Only with `include_status=true`.'}
    lag_seconds: {type: [number, 'null'], description: The age of the oldest message that is not acknowledged; null when unknown.
        Only with `include_status=true`.}
    health: {$ref: '#/components/schemas/Health', description: Only with `include_status=true`.}

ConsumerDryRun:
  type: object
  required: [valid, consumer, changes]
  properties:
    valid: {type: boolean}
    consumer: {$ref: '#/components/schemas/Consumer'}
    changes: {type: array, items: {$ref: '#/components/schemas/FieldChange'}}
    impact: {$ref: '#/components/schemas/UpdateImpact'}

ConsumerDeleteDryRun:
  type: object
  required: [affected]
  properties:
    affected: {$ref: '#/components/schemas/ConsumerAffected'}
    impact: {$ref: '#/components/schemas/UpdateImpact'}

ConsumerMove:
  type: object
  description: What moving a consumer would do. Only stored messages that match its filters count.
  required: [seq, repeated, skipped, exact]
  properties:
    seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: Where it would go on. Send this as `seq` to make exactly
        this move.}
    repeated: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: 'Messages that it has passed and would get,
        including any that its deliver policy or an earlier move left out.'}
    skipped: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: Undelivered and unacknowledged messages that it
        would no longer get.}
    exact: {type: boolean, description: False when the counts are estimates.}

ConsumerAffected:
  type: object
  required: [num_pending, num_ack_pending, num_waiting]
  properties:
    num_pending: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    num_ack_pending: {type: integer, format: int64}
    num_waiting: {type: integer, format: int64}

ConsumerStatus:
  type: object
  required: [stall_reason, stall_detail, acks, naks, terms, redeliveries, counted_since, ack_latency, dead_letters, redrive]
  properties:
    stall_reason: {type: [string, 'null'], description: 'Null, or `ack_window_full`, `keys_blocked`, `rate_limited`, `paused`,
        `nobody_pulling`, `filter_matches_nothing`, `archive_unavailable` or `dead_letter_refused`. New ones may be added.'}
    stall_detail: {type: [string, 'null']}
    acks: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    naks: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    terms: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    redeliveries: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    counted_since: {type: [string, 'null'], format: date-time, description: The counts start again when the consumer gets a new
        leader.}
    ack_latency: {$ref: '#/components/schemas/AckLatency'}
    dead_letters: {oneOf: [{$ref: '#/components/schemas/DeadLetterCounts'}, {type: 'null'}]}
    redrive: {oneOf: [{$ref: '#/components/schemas/Redrive'}, {type: 'null'}], description: The running or last one.}
    keys: {type: array, items: {$ref: '#/components/schemas/ConsumerKey'}, description: 'With `key_token`, the five keys with most
        waiting messages.'}

ConsumerKey:
  type: object
  required: [key, waiting, running, retrying]
  properties:
    key: {type: string, description: Empty for subjects that have too few tokens.}
    waiting: {type: integer, format: int64, description: Messages that the consumer has passed over and not yet delivered.}
    running: {type: integer, format: int64, description: Messages that are with workers.}
    retrying: {type: integer, format: int64, description: Messages that wait to be delivered again.}

PendingMessage:
  type: object
  description: Delivered and not acknowledged.
  required: [stream_seq, consumer_seq, state, subject, deliveries, delivered_at]
  properties:
    stream_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    consumer_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    state: {type: string, description: '`in_flight`, `awaiting_redelivery`, `awaiting_dead_letter`, `awaiting_key` or `awaiting_delivery`.
        New ones may be added.'}
    subject: {type: [string, 'null']}
    deliveries: {type: integer, format: int64}
    delivered_at: {type: [string, 'null'], format: date-time}

DeadLetterConsumer:
  type: object
  description: A consumer that has a `dead_letter_subject`.
  required: [stream, consumer, subject, dead_letter_stream, messages, max_deliver, status]
  properties:
    stream: {$ref: '#/components/schemas/StreamName'}
    consumer: {$ref: '#/components/schemas/ConsumerName'}
    subject: {type: string}
    dead_letter_stream: {type: [string, 'null'], description: Null when no stream takes the subject.}
    messages: {type: [string, 'null'], format: uint64, pattern: '^[0-9]{1,20}$', description: 'Stored on the subject, including
        those of other consumers with the same subject.'}
    max_deliver: {type: integer, format: int64}
    status: {oneOf: [{$ref: '#/components/schemas/ConsumerStatus'}, {type: 'null'}]}
