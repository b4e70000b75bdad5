# Key-value buckets, which are views of streams.

KvBucket:
  type: object
  required: [account_id, name, stream_name, description, storage, num_replicas, max_bytes, ttl, compression, placement, metadata,
    deletion_protection, history, max_value_size, limit_marker_ttl, mirror, sources, republish, values, bytes, created_at, cluster,
    etag]
  x-fields: {of: KvBucketCreate}
  properties:
    account_id: {type: string, pattern: '^acct_[0-9A-Z]{26}$', maxLength: 64, examples: [acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}
    stream_name: {$ref: '#/components/schemas/StreamName'}
    num_replicas: {type: integer, format: int64, minimum: 1, maximum: 5, description: '1, 3 or 5.'}
    placement: {oneOf: [{$ref: '#/components/schemas/Placement'}, {type: 'null'}]}
    deletion_protection: {type: boolean, description: While true a deletion is refused with 409 deletion_protected.}
    mirror: {oneOf: [{$ref: '#/components/schemas/StreamSource'}, {type: 'null'}]}
    republish: {oneOf: [{$ref: '#/components/schemas/Republish'}, {type: 'null'}]}
    values: {type: integer, format: int64, description: 'Values stored, history and markers included.'}
    bytes: {type: integer, format: int64, description: Bytes.}
    created_at: {type: string, format: date-time}
    cluster: {oneOf: [{$ref: '#/components/schemas/ClusterInfo'}, {type: 'null'}]}
    etag: {$ref: '#/components/schemas/ETag'}
    status: {oneOf: [{$ref: '#/components/schemas/StreamStatus'}, {type: 'null'}], description: Only with `include_status=true`.}
    region: {type: [string, 'null'], readOnly: true, description: The region that stores it; null where the node has no cluster
        name.}

KvBucketCreate:
  type: object
  description: Storage, compression aside, takes effect at once; `storage` and `mirror` are fixed later.
  required: [name]
  additionalProperties: false
  properties:
    name: {$ref: '#/components/schemas/BucketName', x-change: never}
    description: {type: string, maxLength: 4096}
    storage: {type: string, enum: [file, memory], x-change: never, x-default: file}
    num_replicas: {type: integer, format: int64, minimum: 1, maximum: 5, description: '1, 3 or 5; without it the project''s `default_replicas`.
        An explicit 1 holds whatever the project''s `min_replicas` is; any other number below that is refused.', x-server-default: true}
    max_bytes: {type: integer, format: int64, description: 'Bytes, -1 is unlimited.', x-unit: bytes, x-minimum: -1, x-removes-messages: true,
      x-default: -1}
    ttl: {type: string, format: duration-go, examples: [72h], description: '"0s" keeps for ever. A duration such as "90s", "15m",
        "72h", "1h30m".', x-removes-messages: true, x-default: 0s}
    compression: {type: boolean}
    placement: {$ref: '#/components/schemas/Placement'}
    metadata: {type: object, additionalProperties: {type: string}}
    deletion_protection: {type: boolean, description: 'While true a deletion is refused, here with 409 deletion_protected and for
        NATS clients with a JetStream error.', x-server-default: true}
    history: {type: integer, format: int64, minimum: 1, maximum: 64, description: Values kept of each key., x-removes-messages: true,
      x-default: 1}
    max_value_size: {type: integer, format: int64, description: 'Bytes, -1 is the account''s limit.', x-unit: bytes, x-minimum: -1,
      x-default: -1}
    limit_marker_ttl: {type: string, format: duration-go, examples: [72h], description: 'Life of the markers that expiry leaves;
        "0s" for none. A duration such as "90s", "15m", "72h", "1h30m".', x-default: 0s}
    mirror: {$ref: '#/components/schemas/StreamSource', x-change: never}
    sources: {type: array, items: {$ref: '#/components/schemas/StreamSource'}}
    republish: {$ref: '#/components/schemas/Republish'}
    managed_fields: {type: array, items: {type: string}, description: 'Fields that keep their values when an application declares the
        bucket again. A request without this list adds the fields that it sets. Send a shorter list to release fields.'}

KvBucketPatch:
  type: object
  description: Merge patch; null takes a field back to its default. Data stays.
  additionalProperties: false
  x-fields: {of: KvBucketCreate, without: [name], nullable: true}
  properties:
    metadata: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}}
    deletion_protection: {type: boolean, description: 'While true a deletion is refused, here with 409 deletion_protected and for
        NATS clients with a JetStream error.'}
    mirror: {oneOf: [{$ref: '#/components/schemas/StreamSource'}, {type: 'null'}], description: 'Null promotes a mirror: it stops
        copying and takes writes. That needs the keys under the bucket''s own name, so the mirror must have its origin''s name
        or a subject transform.'}

KvBucketPage:
  type: object
  required: [data, page]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/KvBucket'}}
    page: {$ref: '#/components/schemas/Page'}
    missing_regions: {type: array, items: {type: string}, description: Regions that did not answer.}

KvTail:
  type: object
  required: [data, shown, dropped, removed, position, end]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/KvChange'}}
    shown: {type: integer, format: int64, description: 'Since the tail began, as are the other counts.'}
    dropped: {type: integer, format: int64, description: 'Over the rate, and so neither shown nor held against the search.'}
    removed: {type: integer, format: int64, description: Messages of any subject that had left the stream before the tail came
        to them.}
    position: {type: [string, 'null'], format: uint64, pattern: '^[0-9]{1,20}$', description: The last sequence accounted for;
        null for a subject.}
    end: {oneOf: [{$ref: '#/components/schemas/TailEnd'}, {type: 'null'}]}
