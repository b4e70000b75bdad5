import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { failoverOperation, failoverRow, OUTAGE } from '../../testing/responses/failover';
import { emptyState, region } from '../../testing/seed';
import { expectBlocked, expectNeeds, expectSent, fill, press, see, submit, tick } from '../../testing/steps';
import type { AccountFailover } from './account-failover';

const ACTIONS = `POST ${ACCOUNT_API}/actions`;
const SWITCHED = failoverRow('ORDERS', { state: 'switched', live_stream: 'ORDERS_WEST', region: 'west', standbys: [] });
const SIDE = { name: 'UNCOPIED_ORDERS_20300101000000', stream: 'ORDERS', messages: '5', republishable: true };

function open(status: Partial<AccountFailover> = {}) {
  const state = emptyState();
  state.regions = { all: [region('east', 4222), region('west', 4223)], open: ['east', 'west'], pending: [] };
  const app = renderOrders('/failover', {}, state);
  app.api.amend('GET', /failover$/, status);
  return app;
}

it('calls a stream ready only while its copy is current, and puts trouble first', async () => {
  const old = [{ name: 'OLD_WEST', region: 'west', age: '5m', error: null }];
  const unprotected = failoverRow('NEW', { state: 'unprotected', standbys: [] });
  open({ streams: [failoverRow('FINE'), unprotected, failoverRow('OLD', { standbys: old })] });
  await see('NEW\nOLD\nFINE', 'tbody td:first-child');
  await see('No standby\nCopy behind\nReady', 'tbody td:nth-child(2)');
  await see('StreamsNEW', 'dl');
});

it('switches with planned while the origins answer, after showing what stays behind', async () => {
  const app = open();
  await expectNeeds(app, [
    ['Mirror', 'streams:write'],
    ['Switch', 'streams:write'],
  ]);
  await press('Switch');
  await see('These stay behind.HITS: A counter', '[role=dialog]');
  expect(app.api.writes).toEqual([]);
  await submit('Switch to west');
  await expectSent(app.api, `${ACTIONS}/switch`, { region: 'west', planned: true });
});

it('offers only the switch during an outage, and asks for the region’s name', async () => {
  const { api } = open(OUTAGE);
  await expectBlocked('Mirror');
  await expectBlocked('Return');
  await press('Switch');
  await see('Age of the oldest copy42 s');
  await expectBlocked('Switch to west');
  await fill('Type west to go on', 'west');
  await submit('Switch to west');
  await expectSent(api, `${ACTIONS}/switch`, { region: 'west' });
});

it('sends nothing until the dry run has passed', async () => {
  const { api } = open();
  api.refuse('POST', /mirror$/, 409, 'state_conflict', 'A switch is running.');
  await press('Mirror');
  await see('A switch is running.');
  await expectBlocked('Mirror to west');
  api.faults = [];
  await press('Check again');
  await submit('Mirror to west');
  await expectSent(api, `${ACTIONS}/mirror`, { region: 'west' });
});

it('names the stream that has failed, and continues with the same choices', async () => {
  const operation = failoverOperation('account.return', 'failed', [
    { name: 'DEAD', state: 'succeeded', error: null },
    { name: 'ORDERS', state: 'failed', error: 'No room.' },
  ]);
  const { api } = open({ streams: [SWITCHED], operation, request: { region: null, planned: false, republish: true } });
  await see('Returning has stopped: 1 of 2 streams done.');
  await see('ORDERS: No room.');
  await press('Continue');
  await submit('Return to east');
  await expectSent(api, `${ACTIONS}/return`, { republish: true });
});

it('publishes again only on request, and never returns streams by doing so', async () => {
  const { api } = open({ streams: [SWITCHED], side_streams: [SIDE], uncopied_messages: '5' });
  await expectBlocked('Publish again');
  await press('Return');
  await submit('Return to east');
  await expectSent(api, `${ACTIONS}/return`, {});
});

it('publishes the side streams of an account that is at home', async () => {
  const app = open({ side_streams: [SIDE], uncopied_messages: '5' });
  await expectNeeds(app, [['Publish again', 'messages:write', 'messages:read', 'streams:write']]);
  await press('Publish again');
  await submit('Publish again');
  await expectSent(app.api, `${ACTIONS}/return`, { republish: true });
});

it('asks for the region’s name before it leaves messages behind by choice', async () => {
  const { api } = open();
  await press('Switch');
  await tick(/Switch even if/);
  await see('Age of the oldest copy');
  await expectBlocked('Switch to west');
  await fill('Type west to go on', 'west');
  await submit('Switch to west');
  await expectSent(api, `${ACTIONS}/switch`, { region: 'west', planned: false });
});

it('does not call an account safe while a stream without a standby serves nobody', async () => {
  open({ streams: [failoverRow('ORDERS', { state: 'unreachable', live_stream: null, region: null, standbys: [] })] });
  await see('1 stream is not serving, and cannot switch.');
});
