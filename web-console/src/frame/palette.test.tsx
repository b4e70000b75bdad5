import { fireEvent, screen, waitFor } from '@testing-library/react';
import { expect, it, onTestFinished } from 'vitest';
import { page } from '../../testing/call';
import { renderApp } from '../../testing/render-app';
import { CONNECTOR } from '../../testing/responses/connectors';
import { DEVICE } from '../../testing/responses/mqtt';
import { emptyState, IDS, makeConsumer, makeStream } from '../../testing/seed';
import { paletteStore } from './palette-store';

const A = `/accounts/${IDS.account}`;

function start() {
  const state = emptyState();
  const emails = makeStream('EMAILS', ['emails.>']);
  emails.consumers.set('mailer', makeConsumer('EMAILS', 'mailer'));
  state.streams
    .set('EMAILS', emails)
    .set('KV_flags', { ...makeStream('KV_flags', ['$KV.flags.>']), kind: 'kv_bucket' });
  state.connectors.push({ ...CONNECTOR, name: 'bookkeeping' });
  onTestFinished(() => paletteStore.updateState((palette) => ({ ...palette, opened: false })));
  const app = renderApp(`${A}/connect`, state);
  // The device is beyond the first page.
  app.api.amend('GET', /devices$/, page([], 'more'));
  app.api.amend('GET', /devices$/, { data: [{ ...DEVICE, name: 'scale-1' }] }, ({ query }) => query['filter[text]']);
  return app;
}

async function find(value: string) {
  fireEvent.click(await screen.findByRole('button', { name: /Open command palette/ }));
  fireEvent.change(await screen.findByLabelText('Go to or run'), { target: { value } });
}

it.each([
  ['mailer', 'mailer', '/streams/EMAILS/consumers/mailer'],
  ['emails/mailer', 'mailer', '/streams/EMAILS/consumers/mailer'],
  ['bookkeeping', 'bookkeeping', `/connectors/${CONNECTOR.id}`],
  ['flags', 'KV bucket', '/kv/flags'],
  ['scale-1', 'scale-1', `/mqtt/devices/${DEVICE.id}`],
  ['replay', 'mailer', '/streams/EMAILS/consumers/mailer?move=hour'],
  ['replay the last hour', 'mailer', '/streams/EMAILS/consumers/mailer?move=hour'],
  ['create consumer', 'EMAILS', '/streams/EMAILS/consumers/~new'],
])('the palette finds "%s"', async (typed, shown, address) => {
  const { router } = start();
  await find(typed);
  const first = () => document.querySelector('[role="option"]') as HTMLElement;
  await waitFor(() => expect(first().textContent).toContain(shown));
  fireEvent.click(first());
  await waitFor(() => expect(router.state.location.href).toBe(A + address));
});

it('reads only long lists again, and names those that it could not read', async () => {
  const { api } = start();
  api.refuse('GET', /schemas$/, 500, 'internal', 'It failed.');
  await find('zzz');
  expect((await screen.findByText(/Not fully searched/)).textContent).toBe('Not fully searched: schemas.');
  expect(api.calls.filter((call) => call.includes('zzz'))).toEqual([expect.stringContaining('/mqtt/devices')]);
  expect(api.calls.filter((call) => call.includes('/consumers'))).toHaveLength(1);
});
