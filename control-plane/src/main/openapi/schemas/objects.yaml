# Object buckets, which are views of streams.

ObjectBucket:
  type: object
  required: [account_id, name, stream_name, description, storage, num_replicas, max_bytes, ttl, compression, placement, metadata,
    deletion_protection, sealed, bytes, created_at, cluster, etag]
  x-fields: {of: ObjectBucketCreate}
  properties:
    account_id: {type: string, pattern: '^acct_[0-9A-Z]{26}$', maxLength: 64, examples: [acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}
    stream_name: {$ref: '#/components/schemas/StreamName'}
    num_replicas: {type: integer, format: int64, minimum: 1, maximum: 5, description: '1, 3 or 5.'}
    placement: {oneOf: [{$ref: '#/components/schemas/Placement'}, {type: 'null'}]}
    deletion_protection: {type: boolean, description: While true a deletion is refused with 409 deletion_protected.}
    sealed: {type: boolean}
    bytes: {type: integer, format: int64, description: Bytes.}
    created_at: {type: string, format: date-time}
    cluster: {oneOf: [{$ref: '#/components/schemas/ClusterInfo'}, {type: 'null'}]}
    etag: {$ref: '#/components/schemas/ETag'}
    region: {type: [string, 'null'], readOnly: true, description: The region that stores it; null where the node has no cluster
        name.}

ObjectBucketCreate:
  type: object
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
    managed_fields: {type: array, items: {type: string}, description: 'Fields that keep their values when an application declares the
        bucket again. A request without this list adds the fields that it sets. Send a shorter list to release fields.'}

ObjectBucketPatch:
  type: object
  description: Merge patch; null takes a field back to its default. Data stays.
  additionalProperties: false
  x-fields: {of: ObjectBucketCreate, without: [name], nullable: true}
  properties:
    metadata: {type: [object, 'null'], additionalProperties: {type: [string, 'null']}}
    deletion_protection: {type: boolean, description: 'While true a deletion is refused, here with 409 deletion_protected and for
        NATS clients with a JetStream error.'}

ObjectBucketPage:
  type: object
  required: [data, page]
  properties:
    data: {type: array, items: {$ref: '#/components/schemas/ObjectBucket'}}
    page: {$ref: '#/components/schemas/Page'}
    missing_regions: {type: array, items: {type: string}, description: Regions that did not answer.}
