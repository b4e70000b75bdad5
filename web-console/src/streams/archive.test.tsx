import { screen } from '@testing-library/react';
import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/ids';
import { renderApp } from '../../testing/render-app';
import { makeStream } from '../../testing/seed';
import { sixtyGbCost } from '../../testing/stated';
import { streamAddCommand } from '../lib/code-tabs';
import { archiveSplit } from './archive-split';
import { changes, EMPTY_STREAM, fromStream, type StreamForm, streamErrors, toConfig, toPatch } from './stream-model';

const form = (change: Partial<StreamForm>): StreamForm => ({ ...EMPTY_STREAM, name: 'S', subjects: ['s'], ...change });

it('sends the settings as fields to the API and as metadata to the CLI', () => {
  const config = toConfig(form({ archiveAfter: '7', localBytes: '1,5 GB' }));
  expect(streamAddCommand(config)).toMatch(/penstock\.archive_after=168h.*penstock\.local_bytes=1500000000/s);
  const read = fromStream(makeStream('S', ['s'], config as object).stream);
  expect(toConfig(read)).toEqual(config);
  expect(toPatch(changes(read, { ...read, archiveAfter: '' }))).toEqual({ archive_after: null });
  expect(streamErrors({ ...read, storage: 'memory' }).archiveAfter).toBe('An archive needs file storage.');
});

it('divides a stream by the setting that keeps less on disk', () => {
  const aged = form({ archiveAfter: '1', maxAge: '10', maxBytes: '100 GB' });
  expect(archiveSplit(aged, undefined, 0)).toEqual({ basis: 'when full', local: 10e9, archived: 90e9 });
  expect(archiveSplit({ ...aged, localBytes: '2 GB' }, undefined, 0)?.local).toBe(2e9);
  expect(archiveSplit({ ...aged, archiveAfter: '11' }, undefined, 0)?.archived).toBe(0);
  expect(archiveSplit({ ...aged, maxAge: '' }, undefined, 0)).toBeNull();
  const state = { bytes: 400, first_time: '2026-01-01T00:00:00Z' };
  expect(archiveSplit({ ...aged, maxBytes: '' }, state, Date.parse('2026-01-05'))?.archived).toBe(300);
});

it('shows what archiving saves', async () => {
  const { api, user } = renderApp(`/accounts/${IDS.account}/streams/~new`, freightState());
  sixtyGbCost(api);
  const archive = {
    currency: 'USD',
    gb_months: '18',
    included_gb_months: '0',
    amount: 72,
    amount_without_allowance: 72,
    priced: true,
  };
  api.amend(
    'GET',
    /estimate$/,
    { amount_without_allowance: 150, archive },
    ({ query }) => query.storage_bytes === '6000000000' && query.archive_bytes === '18000000000',
  );
  await user.click(await screen.findByLabelText('Maximum size'));
  await user.paste('20 GB');
  await user.click(screen.getByLabelText('Keep on disk'));
  await user.paste('2 GB');
  await screen.findByText('about $12.78');
  expect(screen.getByText('$2.22')).toBeTruthy();
});
