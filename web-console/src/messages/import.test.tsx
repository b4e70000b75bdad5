import { fireEvent } from '@testing-library/react';
import { expect, it } from 'vitest';
import { renderOrders } from '../../testing/render-app';
import { fill, press, see, submit } from '../../testing/steps';
import { partsOf } from './import-run';

const IMPORT = /actions\/import$/;
const lines = (count: number) => '{"subject":"a"}\n'.repeat(count);

async function choose(text: string) {
  await press('Import');
  await see('Choose a file', '[role=dialog]');
  const input = document.querySelector('[role=dialog] input[type=file]') as HTMLInputElement;
  fireEvent.change(input, { target: { files: [new File([text], 'old.ndjson')] } });
  await see('old.ndjson');
}

it('cuts a file only between messages, and loses no text', () => {
  const indented = '{\n  "payload": {\n    "data": "x"\n  }\n}\n'.repeat(1001);
  const parts = partsOf(indented);
  expect(parts.map(({ linesBefore }) => linesBefore)).toEqual([0, 5000]);
  expect(parts.map(({ text }) => text).join('')).toBe(indented);
  expect(partsOf(`{"a":"${'x'.repeat(600_000)}"}\n`.repeat(3))).toHaveLength(2);
});

it('stores nothing of a file with a wrong line, and names that line', async () => {
  const { api } = renderOrders('/streams/ORDERS');
  const more = { params: { line: 7 } };
  api.faults.push({
    method: 'POST',
    path: IMPORT,
    status: 422,
    code: 'validation_failed',
    detail: 'Line 7: cut.',
    more,
  });
  await choose(lines(1500));
  await submit('Import messages');
  await see('Line 1007: cut.');
  expect(api.writes).toEqual([]);
});

it('goes on where the stream refused, repeats a lost call with its key, and reports duplicates', async () => {
  const { api } = renderOrders('/streams/ORDERS');
  api.answer('POST', IMPORT, ({ query }) =>
    query.dry_run ? {} : query.skip ? { imported: 596, duplicates: 4 } : { imported: 500 },
  );
  const more = { params: { line: 401, skip: 400, duplicates: 0, reason: 'The stream is full.' } };
  const when = ({ query }: { query: Record<string, string> }) => !query.dry_run;
  api.faults.push({ method: 'POST', path: IMPORT, status: 422, code: 'broker_rejected', detail: '', more, when });
  await choose(lines(1500));
  await fill(/^Subject prefix/, ' copy ');
  await submit('Import messages');
  await see('Line 401: The stream is full.');
  await see('400 messages imported');
  api.faults = [];
  api.refuse('POST', IMPORT, 503, 'unavailable', 'No answer.');
  await submit('Go on from there');
  await see('No answer.');
  api.faults = [];
  await submit('Go on from there');
  await see('1,496 messages imported');
  await see('4 messages not stored again.');

  expect(api.writes.map(({ address }) => address.replace(/.*\?subject_prefix=copy/, ''))).toEqual([
    '',
    '&skip=400',
    '&skip=400',
    '',
  ]);
  const keys = api.writes.map(({ headers }) => headers.get('idempotency-key'));
  expect([keys[1] === keys[2], new Set(keys).size]).toEqual([true, 3]);
});
