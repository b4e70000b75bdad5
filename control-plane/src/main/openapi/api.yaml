# The head of openapi.json and the parameters that operations share. See docs/internals/adding-to-the-api.md.
openapi: 3.1.0
info:
  title: Penstock API
  version: 1.0.0
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: Resources of the Penstock control plane. JSON in snake_case; unknown fields in a request are refused with 400 unknown_field.
    Times are RFC 3339 UTC. Sequences and message counts are decimal strings, sizes are integers in bytes, durations are strings.
    All fields are always returned, null if empty, except stream and consumer configuration, which shows what the broker shows.
    An object of another organisation answers 404 like one that does not exist.
servers:
- {url: /}
security:
- session: []
- bearer: []
tags:
- {name: signup}
- {name: session}
- {name: organizations}
- {name: projects}
- {name: accounts}
- {name: credentials}
- {name: streams}
- {name: consumers}
- {name: audit}
- {name: meta}
- {name: access}
- {name: tokens}
- {name: sharing, description: 'Exports, shares, offers and imports between accounts'}
- {name: kv, description: Key-value buckets and entries}
- {name: objects, description: Object buckets}
- {name: operations, description: What goes on after an answer}
- {name: billing, description: 'Plans, limits, usage, invoices, payment and budgets. Without billing, or while it is away, all
    but `limits` answer 503.'}
- {name: staff, description: 'For sessions with the Keycloak realm role `penstock-staff` (`x-staff`). Everybody else gets 403,
    API tokens too.'}
- {name: advisor}
- {name: alerts}
- {name: connections, description: 'Who is connected, who was refused, and what a user may do.'}
- {name: edge-sites, description: NATS servers of your own that link to an account as leaf nodes.}
- {name: history}
- {name: regions}
- {name: schemas, description: 'The schema registry and the bindings of streams. The routes below `schema-registry` follow
    Confluent''s API, and also take an API token as the password of Basic authentication.'}
- {name: sign-in, description: 'Single sign-on, the second factor, and what an organisation requires of sessions.'}
- {name: snapshots, description: 'Copies of a stream at one moment, kept in its account.'}
- {name: connectors, description: 'Copying between a stream and Kafka, RabbitMQ or a webhook.'}
- {name: mqtt, description: 'MQTT devices, sessions, retained messages and the queue.'}
components:
  parameters:
    PageSize: {name: 'page[size]', in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 500, default: 50}}
    PageAfter: {name: 'page[after]', in: query, schema: {type: string, maxLength: 2000}}
    RegistryOffset: {name: offset, in: query, schema: {type: integer, format: int64}}
    RegistryLimit: {name: limit, in: query, schema: {type: integer, format: int64}}
    Csrf: {name: X-CSRF-Token, in: header, required: false, description: '`csrf_token` of GET /v1/me; needed with a session cookie,
        ignored with a token.', schema: {type: string}}
    IfMatch: {name: If-Match, in: header, required: false, schema: {type: string, examples: ['"v1"']}}
    IfMatchRequired: {name: If-Match, in: header, required: true, description: 'Missing: 428 precondition_required; stale: 412
        version_mismatch.', schema: {type: string}}
    IdemKey: {name: Idempotency-Key, in: header, required: false, description: A repeat with the same key and body gets the first
        answer again (48 h)., schema: {type: string, minLength: 1, maxLength: 255}}
    IdemKeyRequired: {name: Idempotency-Key, in: header, required: true, description: A repeat gets the metadata again without
        the secret., schema: {type: string, minLength: 1, maxLength: 255}}
    DryRun: {name: dry_run, in: query, description: 'Validate and tell the effect; nothing changes, status 200.', schema: {type: boolean,
        default: false}}
    Org: {name: org, in: path, required: true, schema: {type: string, maxLength: 64, examples: [org_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Project: {name: project, in: path, required: true, schema: {type: string, maxLength: 64, examples: [proj_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Account: {name: account, in: path, required: true, schema: {type: string, maxLength: 64, examples: [acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Group: {name: group, in: path, required: true, schema: {type: string, maxLength: 64, examples: [skg_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    User: {name: user, in: path, required: true, schema: {type: string, maxLength: 64, examples: [usr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    SignupId: {name: signup, in: path, required: true, schema: {type: string, maxLength: 64, examples: [sup_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    StreamN: {name: stream, in: path, required: true, schema: {$ref: '#/components/schemas/StreamName'}}
    ConsumerN: {name: consumer, in: path, required: true, schema: {$ref: '#/components/schemas/ConsumerName'}}
    Seq: {name: seq, in: path, required: true, schema: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}}
    Member: {name: member, in: path, required: true, schema: {type: string, maxLength: 64, examples: [usrp_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Assignment: {name: assignment, in: path, required: true, schema: {type: string, maxLength: 64, examples: [ra_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Invitation: {name: invitation, in: path, required: true, schema: {type: string, maxLength: 64, examples: [inv_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    ServiceAccount: {name: service_account, in: path, required: true, schema: {type: string, maxLength: 64, examples: [sa_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Token: {name: token, in: path, required: true, schema: {type: string, maxLength: 64, examples: [tok_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Export: {name: export, in: path, required: true, schema: {type: string, pattern: '^exp_[0-9A-Z]{26}$', maxLength: 64, examples: [
          exp_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Share: {name: share, in: path, required: true, schema: {type: string, pattern: '^shr_[0-9A-Z]{26}$', maxLength: 64, examples: [
          shr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Import: {name: import, in: path, required: true, schema: {type: string, pattern: '^imp_[0-9A-Z]{26}$', maxLength: 64, examples: [
          imp_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Issuance: {name: issuance, in: path, required: true, schema: {type: string, pattern: '^iss_[0-9A-Z]{26}$', maxLength: 64, examples: [
          iss_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Operation: {name: operation, in: path, required: true, schema: {type: string, pattern: '^op_[0-9A-Z]{26}$', maxLength: 64,
        examples: [op_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Bucket: {name: bucket, in: path, required: true, schema: {$ref: '#/components/schemas/BucketName'}}
    Key: {name: key, in: path, required: true, schema: {type: string, description: Percent-encoded; escape / as %2F.}}
    Item: {name: item, in: path, required: true, schema: {type: string, description: Percent-encoded; escape / as %2F.}}
    Nkey: {name: nkey, in: path, required: true, schema: {type: string, maxLength: 56, description: 'A public user nkey, or *.'}}
    FilterName: {name: 'filter[name]', in: query, description: Only the one of this name., schema: {type: string, maxLength: 255}}
    FilterState: {name: 'filter[state]', in: query, description: '`deleted` lists what can be restored instead.', schema: {type: string,
        enum: [deleted]}}
    Permanent: {name: permanent, in: query, description: 'Delete for good, without the time to restore. Works on what is deleted
        already.', schema: {type: boolean, default: false}}
    ReplaceDeleted: {name: replace_deleted, in: query, description: 'When a deleted stream of this name can still be restored,
        delete that for good first. Otherwise: 409 already_exists.', schema: {type: boolean, default: false}}
    ReplaceConsumer: {name: replace, in: query, schema: {type: boolean, default: false}, description: 'Lets the patch change fixed
        fields, such as `ack_policy`. A new consumer then takes the place of the old one in one step. It gets the messages that were not
        acknowledged, unless the patch changes the start.'}
    AllowStale: {name: allow_stale, in: query, schema: {type: boolean, default: false}, description: 'Without it the list is 503
        `unavailable` while a stream or bucket of the account has no leader. With it such a one is listed with `cluster.leader`
        null; its counts are not known and given as 0, and without a quorum of the cluster the list may be old. For showing, not
        for deciding.'}
    Invoice: {name: invoice, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', maxLength: 64}}
    InvoiceLine: {name: line, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', maxLength: 64}}
    Budget: {name: budget, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', maxLength: 64}}
    Credit: {name: credit, in: path, required: true, schema: {type: string, pattern: '^[A-Za-z0-9_-]{1,64}$', maxLength: 64}}
    LimitN: {name: limit, in: path, required: true, schema: {$ref: '#/components/schemas/LimitName'}}
    IncludeStatus: {name: include_status, in: query, schema: {type: boolean, default: false}, description: Adds `status` to each
        row. It is null where the broker does not answer within 3 s.}
    Subject: {name: subject, in: path, required: true, schema: {type: string, description: Percent-encoded; escape / as %2F.}}
    StreamShare: {name: stream_share, in: path, required: true, schema: {type: string, pattern: '^sshr_[0-9A-Z]{26}$', maxLength: 64,
        examples: [sshr_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    Finding: {name: finding, in: path, required: true, schema: {type: string, maxLength: 64}}
    Channel: {name: channel, in: path, required: true, schema: {type: string, maxLength: 64}}
    Rule: {name: rule, in: path, required: true, schema: {type: string, maxLength: 64}}
    Connection: {name: connection, in: path, required: true, schema: {type: string, maxLength: 80, examples: [k3x7q2m4abcd-42]}}
    EdgeSite: {name: site, in: path, required: true, schema: {type: string, maxLength: 64, examples: [edge_01J9ZQ4T7YJ3M5X8R2B6C0D1EF]}}
    MetricsRange: {name: range, in: query, required: false, schema: {type: string, examples: [24h]}, description: 'How far back
        from `to`: at most `30d`; `1h` without it and without `from`.'}
    MetricsFrom: {name: from, in: query, required: false, schema: {type: string, format: date-time}, description: In the place
        of `range`.}
    MetricsTo: {name: to, in: query, required: false, schema: {type: string, format: date-time}, description: Now without it.}
    SearchText: {name: text, in: query, schema: {type: string, maxLength: 256}, description: 'Only messages whose subject, headers
        or payload contain this, in any case.'}
    SearchExpression: {name: expression, in: query, schema: {type: string, maxLength: 1000}, description: 'Only messages for which
        this CEL expression is true. Variables: `json`, `text`, `subject`, `headers`, `seq`, `size`, `time`. A mistake is 400 with
        `params.line` and `params.column`.'}
    StartTime: {name: start_time, in: query, schema: {type: string, format: date-time}, description: 'From the first message stored
        at or after this time, oldest first.'}
    LastPerSubject: {name: last_per_subject, in: query, schema: {type: boolean, default: false}, description: Only the last message
        of each subject.}
    TailRate: {name: rate, in: query, schema: {type: integer, format: int64, minimum: 1, maximum: 200, default: 50}, description: Messages
        shown a second. The rest is counted in `dropped`.}
    TailDuration: {name: duration, in: query, schema: {type: string, default: 5m}, description: 'How long the tail runs, at most
        `5m`.'}
    TailStart: {name: start_seq, in: query, schema: {type: string, format: uint64, pattern: '^[0-9]{1,20}$'}, description: 'Begin
        here, such as behind the `position` of an earlier tail. Default: behind the last message.'}
    StreamRegion: {name: region, in: query, schema: {type: string}, description: Which region's stream is meant. A change needs
        it while two regions have this name; see `conflicts`. So does a change of a stream that has failed over.}
    MirrorName: {name: mirror, in: path, required: true, schema: {$ref: '#/components/schemas/StreamName'}}
    Connector: {name: connector, in: path, required: true, schema: {type: string, maxLength: 64}}
    Snapshot: {name: snapshot, in: path, required: true, schema: {type: string, maxLength: 64}}
  responses:
    Problem: {description: Problem, content: {application/problem+json: {schema: {$ref: '#/components/schemas/Problem'}}}}
  securitySchemes:
    session: {type: apiKey, in: cookie, name: q_session, description: Set by /auth/login. Calls that change something also need
        X-CSRF-Token and an Origin of this site.}
    bearer: {type: http, scheme: bearer, bearerFormat: pst_<kind>_<32 base62>_<6 base62 CRC-32>, description: 'An API token, of
        a service account (`pst_sat_…`) or a person (`pst_pat_…`), in `Authorization: Bearer …`. No Origin, no X-CSRF-Token. A
        call with both a token and a session cookie is refused (400).'}
  headers:
    Location: {schema: {type: string, format: uri-reference}}
    Export-Messages: {description: Messages in this part., schema: {type: integer, format: int64}}
    Export-Next: {description: The cursor of the next part; absent in the last., schema: {type: string}}
    Repr-Digest: {description: '`sha-256=:<base64>:`', schema: {type: string}}
# The OIDC extension answers the first route, and the second serves this document.
paths:
  /auth/login:
    get:
      operationId: login
      tags: [session]
      summary: Sign in through the identity provider
      parameters:
      - name: redirect
        in: query
        schema: {type: string}
        description: Path to come back to.
      - name: login_hint
        in: query
        schema: {type: string}
      responses:
        '302': {description: 'To the identity provider, and at the end to `redirect`'}
        '303': {description: 'Signed in: to `redirect`'}
      security: []
  /v1/openapi.json:
    get:
      operationId: getOpenApi
      tags: [meta]
      summary: This document
      responses:
        '200':
          description: OK
          headers:
            X-Request-Id:
              schema: {type: string}
          content:
            application/json:
              schema: {type: object}
        default: {$ref: '#/components/responses/Problem'}
      security: []
