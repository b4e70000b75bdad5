openapi: 3.1.0
info:
  title: Penstock messages by HTTP
  version: '1'
  description: Publish, fetch and acknowledge at the broker's nodes. The REST API is a separate API with its own address and tokens.
servers:
  - url: '{node}'
    variables:
      node:
        default: http://localhost:9222
        description: The account's WebSocket address, with `https://` for `wss://`.
security:
  - password: []
paths:
  /v1/publish/{subject}:
    post:
      operationId: publish
      summary: Store a message in the stream that takes its subject
      description: >-
        The headers `Nats-*`, `traceparent` and `tracestate` become headers of the message, and `Penstock-Header-NAME` becomes `NAME`.
        The answer is 404 if no stream takes the subject.
      parameters:
        - { name: subject, in: path, required: true, schema: { type: string }, description: 'No wildcard, and not below `$JS` or `$SYS`.' }
        - { name: Nats-Msg-Id, in: header, schema: { type: string }, description: A stream stores one message for each id within its duplicate window. }
        - { name: Nats-Expected-Stream, in: header, schema: { type: string }, description: Any other stream refuses the message. }
        - { name: traceparent, in: header, schema: { type: string } }
      requestBody:
        description: The payload, of any type.
        content:
          application/octet-stream: {}
      responses:
        '200':
          description: A stream has stored the message.
          content:
            application/json:
              schema:
                type: object
                required: [stream, seq, duplicate]
                properties:
                  stream: { type: string }
                  seq: { $ref: '#/components/schemas/Sequence' }
                  duplicate: { type: boolean, description: The stream already had a message with this id. }
        default: { $ref: '#/components/responses/Problem' }
  /v1/fetch/{stream}/{consumer}:
    post:
      operationId: fetch
      summary: Take messages from a pull consumer
      description: It answers as soon as a message is ready. A fetch ends at 4 MiB, and a larger message comes alone.
      parameters:
        - { name: stream, in: path, required: true, schema: { type: string } }
        - { name: consumer, in: path, required: true, schema: { type: string } }
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                batch: { type: integer, minimum: 1, maximum: 100, default: 1 }
                wait: { type: string, default: 20s, description: A duration from `0s` to `20s`. }
      responses:
        '200':
          description: The list is empty if the wait ended without a message.
          content:
            application/json:
              schema:
                type: object
                required: [messages]
                properties:
                  messages: { type: array, items: { $ref: '#/components/schemas/Message' } }
        default: { $ref: '#/components/responses/Problem' }
  /v1/acks:
    post:
      operationId: acknowledge
      summary: Answer fetched messages
      description: After a 429, 503 or 504, some may be carried out. The request can be repeated.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [acks]
              properties:
                acks: { type: array, maxItems: 100, items: { $ref: '#/components/schemas/Ack' } }
      responses:
        '200':
          description: The consumers have confirmed all.
          content:
            application/json:
              schema:
                type: object
                required: [confirmed]
                properties:
                  confirmed: { type: integer }
        default: { $ref: '#/components/responses/Problem' }
components:
  securitySchemes:
    password: { type: http, scheme: bearer, description: 'An issued password, or a bearer JWT.' }
  responses:
    Problem:
      description: RFC 9457 problem details, with the codes of the REST API.
      headers:
        Retry-After: { schema: { type: integer }, description: Seconds; only if `retryable` is true. }
      content:
        application/problem+json:
          schema:
            type: object
            required: [type, title, status, code, detail, request_id, retryable]
            properties:
              type: { type: string, format: uri }
              title: { type: string }
              status: { type: integer }
              code: { type: string, examples: [unauthenticated, permission_denied, not_found, broker_rejected, unavailable] }
              detail: { type: string }
              request_id: { type: string, description: The node's name and the connection's id. }
              retryable: { type: boolean }
              params:
                type: object
                description: Only if a stream refused.
                properties:
                  err_code: { type: integer }
                  description: { type: string }
  schemas:
    Sequence: { type: string, format: uint64, pattern: '^[0-9]{1,20}$' }
    Message:
      type: object
      required: [receipt, subject, headers, size, payload]
      properties:
        receipt: { type: string, description: Send it unchanged to `/v1/acks`. }
        subject: { type: string }
        seq: { $ref: '#/components/schemas/Sequence' }
        time: { type: string, format: date-time, description: When the stream stored it. }
        deliveries: { type: integer, description: 1 at the first attempt. }
        pending: { type: integer, description: Messages that the consumer has yet to deliver. }
        headers: { type: object, additionalProperties: { type: array, items: { type: string } } }
        size: { type: integer, description: Bytes of the payload. }
        payload:
          type: object
          required: [encoding, data]
          properties:
            encoding: { enum: [utf8, base64] }
            data: { type: string }
    Ack:
      type: object
      additionalProperties: false
      required: [receipt]
      properties:
        receipt: { type: string }
        action: { enum: [ack, nak, term, progress], default: ack }
        delay: { type: string, description: 'Only with `nak`: a duration such as `30s`, of at most `8760h`.' }
        reason: { type: string, maxLength: 256, description: Only with `term`. }
