import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { put } from '../../testing/seed';
import { confirm, downloads, expectNeeds, expectSent, fill, press, see, submit } from '../../testing/steps';

const ORDERS = `${ACCOUNT_API}/streams/ORDERS`;

it('publishes the typed bytes and headers, and sends them as a request', async () => {
  const app = renderOrders('/messages');
  const { api } = app;
  api.answer('POST', /messages$/, { outcome: 'stored', stream: 'ORDERS', seq: '7' });
  api.answer('POST', /request$/, { outcome: 'no_responders' });
  await fill('Subject', 'orders.new');
  await fill('Headers', 'A: 1');
  await press('Hex');
  await fill('Payload', '00 ff');
  await expectNeeds(app, [
    ['Publish message', 'messages:write'],
    ['Send request', 'messages:write'],
    ['Watch', 'messages:read'],
  ]);
  const message = { subject: 'orders.new', headers: { A: ['1'] }, payload: 'AP8=', encoding: 'base64' };
  await press('Publish message');
  await expectSent(api, `POST ${ACCOUNT_API}/messages`, message);
  await see('Stored in ORDERS as message 7.');
  await fill('Wait for a reply', '30s');
  await press('Send request');
  await expectSent(api, `POST ${ACCOUNT_API}/messages/actions/request?timeout=30s`, message);
  await see('Nobody subscribes to this subject.');
});

it('deletes a message, purges one subject, and says that a duplicate was not stored', async () => {
  const app = renderOrders('/streams/ORDERS?message=1');
  const { api, state } = app;
  for (const orders of state.streams.values()) put(orders, 'orders.a', 'x', Date.now());
  api.answer('DELETE', /messages\/1$/);
  api.answer('POST', /messages$/, { outcome: 'duplicate', stream: 'ORDERS', seq: '1', duplicate: true });
  await expectNeeds(app, [
    ['Delete message', 'streams:write'],
    [/^More actions/, 'streams:write'],
    ['Edit', 'streams:write'],
    ['Publish', 'messages:write'],
    ['Export', 'messages:read'],
  ]);
  await press('Delete message');
  await confirm('1');
  await expectSent(api, `DELETE ${ORDERS}/messages/1`);
  await see('Message 1 deleted.');
  await press(/^More actions/);
  await press(/^Purge/);
  await fill('Only messages of', 'orders.b');
  await confirm('ORDERS');
  await expectSent(api, `POST ${ORDERS}/actions/purge`, { subject: 'orders.b' });
  await press('Publish');
  await fill('Payload', 'x');
  await fill('Subject', 'orders.a');
  await submit('Publish message');
  await see('Not stored again: message 1 of ORDERS', '[role=dialog]');
});

it('keeps the dialog open until a stream has stored the message', async () => {
  const { api } = renderOrders('/streams/ORDERS');
  await press('Publish');
  await fill('Subject', 'order.a');
  api.answer('POST', /messages$/, { outcome: 'no_stream' });
  await submit('Publish message');
  await see('Not stored: no stream takes this subject.', '[role=dialog]');
  api.answer('POST', /messages$/, { outcome: 'unconfirmed' });
  await submit('Publish message');
  await see('no stream confirmed', '[role=dialog]');
  api.answer('POST', /messages$/, { outcome: 'stored', stream: 'ORDERS', seq: '7' });
  await submit('Publish message');
  await see('Stored in ORDERS as message 7.');
});

it('joins the parts of an export with the filters of the page, and says where a long one ends', async () => {
  const { api } = renderOrders('/streams/ORDERS?from=sequence&seq=5&subject=orders.a&q=paid');
  const saved = downloads();
  api.answer('GET', /export$/, ({ query }) => {
    const after = query['page[after]'] ?? '';
    return new Response(`part${after};`, { headers: { 'Export-Messages': '50000', 'Export-Next': `${after}x` } });
  });
  await press('Export');
  await submit('CSV');
  await submit('Export messages');
  await see('The file ends after 100,000 messages.');
  const first = `GET ${ORDERS}/messages/export?subject=orders.a&text=paid&start_seq=5&format=csv`;
  expect(api.calls.filter((call) => call.includes('/export?')).map(decodeURIComponent)).toEqual([
    first,
    `${first}&page[after]=x`,
  ]);
  expect(saved.map(({ name }) => name)).toEqual(['ORDERS.csv']);
  expect(Buffer.from((await saved[0]?.data.arrayBuffer()) ?? new ArrayBuffer()).toString()).toBe('\ufeffpart;partx;');
});

it('goes on behind the last position when a live tail ends, and says when it breaks off', async () => {
  const { api } = renderOrders('/streams/ORDERS?from=live');
  api.answer('GET', /tail$/, ({ query }) => {
    const end = query.start_seq ? null : { code: 'duration_over' };
    return new Response(`${JSON.stringify({ data: [], dropped: 2, removed: 1, position: '9007199254740993', end })}\n`);
  });
  await see('0 shown, 4 dropped, 2 gone before they were read');
  await see('The control plane gave no answer.');
  expect(api.calls.filter((call) => call.includes('/tail'))).toEqual([
    `GET ${ORDERS}/messages/tail`,
    `GET ${ORDERS}/messages/tail?start_seq=9007199254740994`,
  ]);
});
