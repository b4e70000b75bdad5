import { expect, it } from 'vitest';
import { CONSUMER_FIELDS, STREAM_FIELDS } from '../api/fields.gen';
import { hasControls } from '../lib/titled-fields';
import streamModel from '../streams/stream-model.ts?raw';
import consumerModel from './consumer-model.ts?raw';

it.each([
  { of: 'stream', fields: STREAM_FIELDS, model: streamModel, elsewhere: ['sources', 'managed_fields'] },
  { of: 'consumer', fields: CONSUMER_FIELDS, model: consumerModel, elsewhere: ['pause_until', 'managed_fields'] },
])('every $of field has a generated control or is read by the form model', ({ of, fields, model, elsewhere }) => {
  const missing = fields.filter((field) =>
    field.title ? !hasControls(field) : !new RegExp(`\\b${of}\\.${field.name}\\b`).test(model),
  );
  expect(missing.map(({ name }) => name)).toEqual(elsewhere);
});
