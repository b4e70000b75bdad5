# Stream configuration and state, which are translated from the broker's JSON.

LiveMessage:
  type: object
  required: [seq, time, subject, headers, size, payload]
  properties:
    seq: {type: [string, 'null'], format: uint64, pattern: '^[0-9]{1,20}$', description: Null unless it comes from a stream.}
    time: {type: string, format: date-time}
    subject: {type: string}
    headers: {type: object, additionalProperties: {type: array, items: {type: string}}}
    size: {type: integer, format: int64, description: 'Payload bytes, whole.'}
    payload: {$ref: '#/components/schemas/Payload'}
    decoded: {$ref: '#/components/schemas/DecodedPayload'}

MessageTail:
  type: object
  required: [data, shown, dropped, removed, position, end]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/LiveMessage'}}
    shown: {type: integer, format: int64, description: 'Since the tail began, as are the other counts.'}
    dropped: {type: integer, format: int64, description: 'Over the rate, and so neither shown nor held against the search.'}
    removed: {type: integer, format: int64, description: Messages of any subject that had left the stream before the tail came
        to them.}
    position: {type: [string, 'null'], format: uint64, pattern: '^[0-9]{1,20}$', description: The last sequence accounted for;
        null for a subject.}
    end: {oneOf: [{$ref: '#/components/schemas/TailEnd'}, {type: 'null'}]}

MissingRegions:
  type: array
  items: {type: string}
  description: Regions of the account that could not be asked; what they store is not in the list. Absent when there are none.

StreamInRegion:
  type: object
  required: [region, stream]
  properties:
    region: {type: string}
    stream: {type: string}
    pending: {type: string, enum: [claimed, decided], description: 'Only while the promotion is under way. Once it is `decided`, the origin stays stopped.'}
    missing: {type: boolean, description: 'True when that stream was deleted or lost since. Only a promotion lets the superseded stream serve again.'}

StreamConflict:
  type: object
  required: [region, stream, kind]
  properties:
    region: {type: string}
    stream: {type: string}
    kind: {type: string, enum: [name, subjects]}

Placement:
  type: object
  additionalProperties: false
  properties:
    cluster: {type: string, description: 'The region. It must be open to the account, and cannot be changed. Default: the home
        region.'}
    tags: {type: array, items: {type: string}}

StreamSource:
  type: object
  required: [name]
  additionalProperties: false
  properties:
    name: {type: string}
    opt_start_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    opt_start_time: {type: string, format: date-time}
    filter_subject: {type: string}
    subject_transforms: {type: array, items: {$ref: '#/components/schemas/SubjectTransform'}}
    external: {$ref: '#/components/schemas/ExternalStream'}
    consumer: {$ref: '#/components/schemas/SourceConsumer'}

ConsumerLimits:
  type: object
  additionalProperties: false
  properties:
    inactive_threshold: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [
        72h]}
    max_ack_pending: {type: integer, format: int64, x-minimum: -1}

StreamName: {type: string, description: 1 to 255 bytes of UTF-8 without white space and without . * > / \. Percent-encoded in a
    path; cannot be changed later., pattern: '^[^\x00\t\n\f\r .*>/\\]{1,255}$', maxLength: 255}

StreamCreate:
  type: object
  description: Fields and names of the broker's stream configuration; durations are strings, sizes bytes. What is left out takes
    the broker's default.
  required: [name]
  additionalProperties: false
  examples:
  - {name: ORDERS, subjects: [orders.>], retention: limits, storage: file, num_replicas: 1, max_age: 720h, max_bytes: 5000000000,
    discard: old, duplicate_window: 2m}
  properties:
    name: {$ref: '#/components/schemas/StreamName', x-change: never}
    description: {type: string, maxLength: 4096}
    subjects: {type: array, items: {type: string, maxLength: 255}, description: 'Default: the stream''s name.', x-server-default: true}
    retention: {type: string, enum: [limits, interest, workqueue], x-removes-messages: true, x-default: limits}
    storage: {type: string, enum: [file, memory], x-change: never, x-default: file}
    num_replicas: {type: integer, format: int64, description: '1, 3 or 5; without it the project''s `default_replicas`. An explicit
        1 holds whatever the project''s `min_replicas` is; any other number below that is refused.', minimum: 1, maximum: 5, x-server-default: true}
    max_consumers: {type: integer, format: int64, description: -1 is unlimited., x-minimum: -1, x-default: -1}
    max_msgs: {type: integer, format: int64, description: -1 is unlimited., x-minimum: -1, x-removes-messages: true, x-default: -1}
    max_msgs_per_subject: {type: integer, format: int64, description: -1 is unlimited., x-minimum: -1, x-removes-messages: true,
      x-default: -1}
    max_bytes: {type: integer, format: int64, description: 'Bytes, -1 is unlimited.', x-unit: bytes, x-minimum: -1, x-removes-messages: true,
      x-default: -1}
    max_age: {type: string, description: '"0s" is unlimited. A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go,
      examples: [72h], x-removes-messages: true, x-default: 0s}
    max_msg_size: {type: integer, format: int64, description: 'Bytes, -1 is the account''s limit.', x-unit: bytes, x-minimum: -1,
      x-default: -1}
    discard: {type: string, enum: [old, new], x-default: old}
    discard_new_per_subject: {type: boolean}
    duplicate_window: {type: string, description: 'Default 2m, at most max_age. A duration such as "90s", "15m", "72h", "1h30m".',
      format: duration-go, examples: [72h], x-server-default: true}
    compression: {type: string, enum: [none, s2], x-default: none}
    archive_after: {type: string, description: 'Messages older than this move to object storage, where clients can still read them.
        At least 1s. A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go, examples: [168h]}
    local_bytes: {type: integer, format: int64, description: 'How much of the newest messages stays on disk; older ones move to object
        storage. At least 1 KiB.', x-unit: bytes, minimum: 1024}
    no_ack: {type: boolean}
    sealed: {type: boolean, description: Cannot be undone., x-change: one-way}
    deny_delete: {type: boolean, description: Cannot be undone., x-change: one-way}
    deny_purge: {type: boolean, description: Cannot be undone., x-change: one-way}
    allow_rollup_hdrs: {type: boolean}
    allow_direct: {type: boolean}
    mirror_direct: {type: boolean}
    allow_msg_ttl: {type: boolean, x-change: one-way}
    subject_delete_marker_ttl: {type: string, description: 'A duration such as "90s", "15m", "72h", "1h30m".', format: duration-go,
      examples: [72h]}
    allow_atomic: {type: boolean}
    allow_batched: {type: boolean}
    allow_msg_counter: {type: boolean, x-change: never}
    allow_msg_schedules: {type: boolean, x-change: one-way}
    persist_mode: {type: string, enum: [default, async], x-change: never, x-default: default}
    first_seq: {type: string, description: Sequence of the first message; fixed., format: uint64, pattern: '^[0-9]{1,20}$', x-change: never}
    placement: {$ref: '#/components/schemas/Placement'}
    mirror: {$ref: '#/components/schemas/StreamSource', x-change: never}
    sources: {type: array, items: {$ref: '#/components/schemas/StreamSource'}}
    subject_transform: {$ref: '#/components/schemas/SubjectTransform'}
    republish: {$ref: '#/components/schemas/Republish'}
    consumer_limits: {$ref: '#/components/schemas/ConsumerLimits'}
    metadata: {type: object, additionalProperties: {type: string}}
    deletion_protection: {type: boolean, description: 'While true a deletion is refused, here with 409 deletion_protected and for
        NATS clients with a JetStream error.', x-server-default: true}
    managed_fields: {type: array, items: {type: string}, description: 'Fields that keep their values when an application declares the
        stream again. A request without this list adds the fields that it sets. Send a shorter list to release fields.'}

StreamPatch:
  type: object
  description: 'Merge patch: null takes a field back to the value that a new stream gets without it.'
  additionalProperties: false
  x-fields: {of: StreamCreate, without: [name], nullable: true}
  properties:
    mirror: {oneOf: [{$ref: '#/components/schemas/StreamSource'}, {type: 'null'}], description: 'Null promotes a mirror: it stops
        copying, keeps its messages and takes publishes on `subjects` (default: its name). A mirror cannot be added or changed.'}
    metadata: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}}
    deletion_protection: {type: boolean, description: 'While true a deletion is refused, here with 409 deletion_protected and for
        NATS clients with a JetStream error.'}

StreamState:
  type: object
  required: [messages, bytes, first_seq, last_seq, first_time, last_time, num_subjects, num_deleted, consumer_count]
  properties:
    messages: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    bytes: {type: integer, format: int64, description: 'Bytes, archived messages included.'}
    local_bytes: {type: integer, format: int64, description: 'Bytes on the disk of each replica, with the index of archived messages.
        Only for a stream with an archive.'}
    archived_bytes: {type: integer, format: int64, description: Bytes of the messages in object storage. Only for a stream with an
        archive.}
    first_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    last_seq: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    first_time: {type: [string, 'null'], format: date-time}
    last_time: {type: [string, 'null'], format: date-time}
    num_subjects: {type: integer, format: int64}
    num_deleted: {type: integer, format: int64}
    consumer_count: {type: integer, format: int64}

ClusterInfo:
  type: object
  required: [name, leader, raft_group, replicas]
  properties:
    name: {type: [string, 'null']}
    leader: {type: [string, 'null']}
    raft_group: {type: [string, 'null']}
    replicas: {type: array, items: {$ref: '#/components/schemas/PeerInfo'}}
    scaling_from: {type: integer, minimum: 1, maximum: 5, description: 'Only while the stream is copied to other replicas: how
        many serve it until then. `leader` and `replicas` are those; `num_replicas` is what it will have.'}

Stream:
  type: object
  description: Fields of a newer broker that this document does not know are passed on under their own names.
  required: [account_id, name, subjects, retention, storage, num_replicas, max_consumers, max_msgs, max_msgs_per_subject, max_bytes,
    max_age, max_msg_size, discard, duplicate_window, state, created_at, cluster, etag, deletion_protection]
  additionalProperties: true
  x-fields: {of: StreamCreate}
  properties:
    account_id: {type: string, pattern: '^acct_[0-9A-Z]{26}$', maxLength: 64, examples: [acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}
    num_replicas: {type: integer, format: int64, description: '1, 3 or 5.', minimum: 1, maximum: 5}
    state: {$ref: '#/components/schemas/StreamState'}
    created_at: {type: string, format: date-time}
    cluster: {oneOf: [{$ref: '#/components/schemas/ClusterInfo'}, {type: 'null'}]}
    etag: {$ref: '#/components/schemas/ETag'}
    deletion_protection: {type: boolean, description: While true a deletion is refused with 409 deletion_protected.}
    status: {oneOf: [{$ref: '#/components/schemas/StreamStatus'}, {type: 'null'}], description: Only with `include_status=true`.}
    region: {type: [string, 'null'], description: The region that stores it; null where the node has no cluster name.}
    conflicts: {type: array, items: {$ref: '#/components/schemas/StreamConflict'}, description: Streams of other regions that got
        the same name or overlapping subjects while the regions were cut off. Absent when there are none.}
    superseded_by: {$ref: '#/components/schemas/StreamInRegion', description: The promoted mirror that has taken over its subjects.
        It keeps its messages and takes no new ones.}
    former_names: {type: array, items: {type: string}, description: 'The names that it took over in failovers, oldest first. NATS
        clients reach it by these too. Absent when there are none.'}
    failover: {$ref: '#/components/schemas/MirrorFailover'}

MirrorFailover:
  type: object
  description: How a failover mirror follows its origin. Other streams have none.
  required: [consumers, copied_at, error, failed]
  properties:
    consumers: {type: integer, description: How many consumers it has copied.}
    copied_at: {type: [string, 'null'], format: date-time, description: When the origin last had the state that a promotion would give.}
    age_seconds: {type: [number, 'null'], description: How long ago that was. Null before the first copy.}
    exact: {type: boolean, description: 'Whether it copies all state of its origin, which a `planned` promotion needs.'}
    error: {type: [string, 'null'], description: Why it cannot copy now.}
    failed:
      type: array
      description: Up to 16 consumers that could not be copied.
      items: {type: object, required: [consumer, error], properties: {consumer: {type: string}, error: {type: string}}}

StreamPage:
  type: object
  required: [data, page]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/Stream'}}
    page: {$ref: '#/components/schemas/Page'}
    missing_regions: {$ref: '#/components/schemas/MissingRegions'}

Affected:
  type: object
  required: [messages, bytes, consumers]
  properties:
    messages: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}
    bytes: {type: integer, format: int64, description: Bytes.}
    consumers: {type: integer, format: int64}

StreamDryRun:
  type: object
  description: What the call would do; nothing was changed. `stream.state` is empty for a stream that does not exist yet.
  required: [valid, stream, changes, affected]
  properties:
    valid: {type: boolean}
    stream: {$ref: '#/components/schemas/Stream'}
    changes: {type: array, items: {$ref: '#/components/schemas/FieldChange'}}
    affected: {$ref: '#/components/schemas/Affected'}
    impact: {$ref: '#/components/schemas/UpdateImpact'}

DeleteDryRun:
  type: object
  required: [affected]
  properties:
    affected: {$ref: '#/components/schemas/Affected'}
    restorable_until: {type: [string, 'null'], format: date-time, description: Null when the deletion is final.}

PurgeResult:
  type: object
  required: [purged]
  properties:
    purged: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}

PurgeDryRun:
  type: object
  required: [would_purge]
  properties:
    would_purge: {$ref: '#/components/schemas/WouldPurge'}

SubjectPage:
  type: object
  required: [data, page]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/SubjectCount'}}
    page: {$ref: '#/components/schemas/Page'}

StreamStatus:
  type: object
  required: [counted_since, schedules, discarded, refused_without_reply, mirror, sources]
  properties:
    counted_since: {type: [string, 'null'], format: date-time, description: The counts start again when the stream gets a new leader.}
    schedules: {oneOf: [{$ref: '#/components/schemas/ScheduleCounts'}, {type: 'null'}]}
    discarded: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: 'Messages dropped by `discard: old`.'}
    refused_without_reply: {type: string, format: uint64, pattern: '^[0-9]{1,20}$', description: 'Refused publishes that had no
        reply subject, so that nobody was told.'}
    mirror: {oneOf: [{$ref: '#/components/schemas/SourceStatus'}, {type: 'null'}]}
    sources: {type: array, items: {$ref: '#/components/schemas/SourceStatus'}}
