import { expect, it } from 'vitest';
import { makeExport, makeImport } from '../../testing/access-state';
import { ACCOUNT_KEY } from '../../testing/ids';
import type { Export, Import } from '../api/types';
import {
  EMPTY_EXPORT,
  EMPTY_IMPORT,
  exportErrors,
  type ExportForm,
  fromExport,
  fromImport,
  importErrors,
  type ImportForm,
  toExport,
  toImport,
} from './sharing-model';

const exported = (change: Partial<ExportForm>): ExportForm => ({
  ...EMPTY_EXPORT,
  name: 'e',
  subject: 'a.*',
  ...change,
});
const imported = (change: Partial<ImportForm>): ImportForm => ({
  ...EMPTY_IMPORT,
  name: 'i',
  subject: 'a.*',
  account: 'acct_1',
  ...change,
});

it('sends every field of a service export, and reads it back', () => {
  const form = exported({
    type: 'service',
    description: 'x',
    response: 'chunked',
    tokenRequired: false,
    position: '2',
    sampling: '10',
    latencySubject: 'l',
    trace: true,
  });
  const body = {
    name: 'e',
    subject: 'a.*',
    type: 'service',
    description: 'x',
    response_type: 'chunked',
    token_required: false,
    account_token_position: 2,
    service_latency: { sampling: 10, subject: 'l' },
    allow_trace: true,
    advertise: false,
  };
  expect(toExport(form)).toEqual(body);
  expect(fromExport(makeExport(body as Export, 0))).toEqual(form);
  expect(toExport({ ...form, sampling: '' }).service_latency).toBeNull();
});

it('keeps a stream export private, and without the fields of a service', () => {
  const body = {
    name: 'e',
    subject: 'a.*',
    type: 'stream',
    description: '',
    token_required: true,
    account_token_position: 0,
    advertise: true,
  };
  expect(toExport(exported({ advertise: true, trace: true, sampling: '10' }))).toEqual(body);
  expect(fromExport(makeExport(body as Export, 0))).toEqual(exported({ advertise: true }));
});

it.each<[Partial<ExportForm>, string[]]>([
  [{ position: '2', sampling: 'x' }, []],
  [{ name: 'taken', subject: 'a..b' }, ['name', 'subject']],
  ...['0', '1', '3', 'x'].map((position): [Partial<ExportForm>, string[]] => [{ position }, ['position']]),
  [{ type: 'service', sampling: '10' }, ['latencySubject']],
  [{ type: 'service', sampling: '101', latencySubject: 'l' }, ['sampling']],
])('finds the faults of the export %j', (typed, fields) => {
  expect(Object.keys(exportErrors(exported(typed), ['taken']))).toEqual(fields);
});

it.each<[Partial<ImportForm>, string | null, object]>([
  [{ local: 'a.*', share: true }, null, { remote_account_id: 'acct_1', allow_trace: false }],
  [{ local: 'b.$1', trace: true }, 'shr_1', { local_subject: 'b.$1', share_id: 'shr_1', allow_trace: true }],
  [
    { type: 'service', share: true, from: 'key', publicKey: ' KEY\n', token: ' jwt ' },
    null,
    { type: 'service', share_connection_info: true, remote_public_key: 'KEY', activation_token: 'jwt' },
  ],
])('sends the import %j with the share %s', (typed, share, fields) => {
  expect(toImport(imported(typed), share)).toEqual({ name: 'i', type: 'stream', subject: 'a.*', ...fields });
});

it('reads an import back', () => {
  const entry = { name: 'i', subject: 'a.*', type: 'stream', remote_public_key: ACCOUNT_KEY } satisfies Partial<Import>;
  expect(fromImport(makeImport({ ...entry, share_connection_info: true }, 0))).toEqual(
    imported({ from: 'key', account: '', publicKey: ACCOUNT_KEY, share: true }),
  );
  expect(
    fromImport(makeImport({ ...entry, remote_account_id: 'acct_1', local_subject: 'b', allow_trace: true }, 0)),
  ).toEqual(imported({ publicKey: ACCOUNT_KEY, local: 'b', trace: true }));
});

it.each<[Partial<ImportForm>, string[]]>([
  [{ local: 'b.$1' }, []],
  [{ name: 'taken', account: '', subject: '', local: 'a..b' }, ['name', 'account', 'subject', 'local']],
  [{ from: 'key', account: '', publicKey: ` ${ACCOUNT_KEY} ` }, []],
  [{ from: 'key', publicKey: ACCOUNT_KEY.slice(0, -1) }, ['publicKey']],
  [{ from: 'key', publicKey: ACCOUNT_KEY.replace('A', 'U') }, ['publicKey']],
])('finds the faults of the import %j', (typed, fields) => {
  expect(Object.keys(importErrors(imported(typed), ['taken']))).toEqual(fields);
});
