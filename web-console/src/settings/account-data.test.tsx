import { screen, within } from '@testing-library/react';
import { expect, it, onTestFinished, vi } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { press, see } from '../../testing/steps';

const SETTINGS = `/accounts/${IDS.account}/settings`;
const DATA = `/v1/accounts/${IDS.account}/data`;

const stream = (name: string, result: string, more: object = {}) => ({
  name,
  result,
  reason: null,
  messages: null,
  consumers: null,
  notes: [],
  ...more,
});

/** Stands in for XMLHttpRequest, gives these answers in turn, and returns the addresses that were called. */
function answerUploads(...answers: [status: number, body: object][]) {
  const called: string[] = [];
  const original = XMLHttpRequest;
  onTestFinished(() => void vi.stubGlobal('XMLHttpRequest', original));
  vi.stubGlobal(
    'XMLHttpRequest',
    class {
      readonly upload = {};
      status?: number;
      response?: object;
      onload?: () => void;
      abort = () => undefined;
      setRequestHeader = () => undefined;
      open = (_: string, url: string) => called.push(url);
      send() {
        [this.status, this.response] = answers.shift() ?? [];
        this.onload?.();
      }
    },
  );
  return called;
}

it('offers the export before an account is deleted, with what it leaves out and uses up', async () => {
  const state = freightState();
  state.access.account.deletion_protection = false;
  renderApp(SETTINGS, state);
  await press('Delete account');
  const dialog = within(await screen.findByRole('dialog'));
  expect((await dialog.findByRole('link', { name: 'Download export' })).getAttribute('href')).toBe(DATA);
  expect(dialog.getByText(/It is deleted\. Restore it/)).toBeTruthy();
  expect(dialog.getByText(/counts as egress/)).toBeTruthy();
});

it('offers the export of each account before the organisation is closed', async () => {
  renderApp(`/orgs/${IDS.org}/projects`, freightState());
  await press('Close organisation');
  const dialog = within(await screen.findByRole('dialog'));
  expect((await dialog.findByRole('link', { name: 'Download export' })).getAttribute('href')).toBe(DATA);
});

it('says why an export would be refused, and offers no download', async () => {
  const { api } = renderApp(SETTINGS, freightState());
  api.refuse('GET', /data\/summary$/, 409, 'plan_limit_exceeded', 'The REST transfers are used up.');
  await press('Export data');
  await see('The REST transfers are used up');
  expect(screen.queryByRole('link', { name: 'Download export' })).toBeNull();
});

it('shows what became of each stream after a cut upload and after its repeat', async () => {
  const { user } = renderApp(SETTINGS, freightState());
  const imported = { messages: '1', consumers: 2 };
  const streams = [stream('A', 'imported', imported), stream('B', 'not_reached')];
  const called = answerUploads(
    [422, { code: 'validation_failed', detail: 'The file did not arrive whole.', params: { streams } }],
    [
      409,
      {
        code: 'state_conflict',
        detail: 'Not imported: B.',
        params: { streams: [stream('A', 'already_imported', imported), stream('B', 'failed', { reason: 'No room.' })] },
      },
    ],
  );
  const rows = () =>
    within(screen.getByRole('list', { name: 'What became of each stream' }))
      .getAllByRole('listitem')
      .map((row) => row.textContent.trim());
  await press('Import data');
  await user.upload(await screen.findByLabelText('Export file'), new File(['PK'], 'shop.zip'));

  await press('Import file');
  await see('The file did not arrive whole');
  expect(rows()).toEqual(['BNot reached', 'AImported1 message, 2 consumers.']);

  await user.selectOptions(within(screen.getByRole('dialog')).getByLabelText('Replicas'), '1');
  await press('Import file');
  await see('Not imported: B');
  expect(rows()).toEqual(['BFailedNo room.', 'AImported before1 message, 2 consumers.']);
  expect(called).toEqual([DATA, `${DATA}?replicas=1`]);
});
