import { type Attribute, needed, number, objects, reference, text } from './attributes';

export const SCHEMA: readonly Attribute[] = [
  reference('account', 'account_id'),
  needed('name', { field: 'subject' }),
  needed('type', { field: 'schemaType' }),
  text('compatibility'),
  text('compatibility_policy'),
  needed('schema'),
  objects('references', [needed('name'), needed('schema', { field: 'subject' }), number('version')]),
];

export const SCHEMA_BINDINGS: readonly Attribute[] = [
  reference('account', 'account_id'),
  { ...reference('stream', 'stream'), key: (raw) => `stream ${raw.account_id}/${raw.stream}` },
  objects('bindings', [
    needed('filter'),
    { ...reference('schema', 'schema'), key: (raw) => `schema ${raw.account_id}/${raw.schema}` },
    text('version', { default: 'latest' }),
    text('message_type'),
    text('framing', { default: 'plain' }),
    text('mode', { default: 'reject' }),
  ]),
];
