import { expect, it } from 'vitest';
import { idOf } from '../../testing/ids';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { SITE } from '../../testing/responses/links';
import { emptyState } from '../../testing/seed';
import {
  closed,
  confirm,
  downloads,
  expectBlocked,
  expectNeeds,
  expectSent,
  fill,
  press,
  see,
  submit,
  tick,
} from '../../testing/steps';
import type { EdgeCollection } from './api';
import { collectionAdvice, incomplete } from './words';

const AT = `/v1/edge-sites/${SITE}`;
const USER = idOf('usr', 'edge');
const ROTATE = `POST /v1/users/${USER}/actions/rotate`;

function open(path: string, leafNodes: number) {
  const state = { ...emptyState(), connections: 1 };
  state.access.account.limits.leaf_nodes = leafNodes;
  const app = renderOrders(`/edge-sites${path}`, {}, state);
  for (const method of ['POST', 'PATCH', 'DELETE'])
    app.api.answer(method, /edge-sites/, { id: SITE, user_id: USER, domain: 'shop' });
  app.api.answer('POST', /rotate$/, { creds: 'the secret' });
  return app;
}

it('adds a site in three calls, goes on from the one that failed, and closes only after the download', async () => {
  const app = open('', 2);
  const { api } = app;
  const saved = downloads();
  api.refuse('POST', /collect$/, 409, 'state_conflict', 'Not now.');
  await see('38 ms', 'tbody');
  await expectNeeds(app, [['Add edge site', 'credentials:write']]);
  await press('Add edge site');
  await fill('Name', ' Shop ');
  await tick(/^Collect a stream of/);
  await fill('Stream at the edge', 'TILLS');
  await fill('Subjects', 'a.>, b');
  await submit('Add site');
  const collect = { edge_stream: 'TILLS', subjects: ['a.>', 'b'], stream: 'TILLS' };
  await expectSent(api, `POST ${ACCOUNT_API}/edge-sites`, { name: 'Shop' });
  await expectSent(api, `POST ${AT}/actions/collect`, collect);
  await see('Not now.');
  api.faults = [];
  await submit('Finish the site');
  await expectSent(api, `POST ${AT}/actions/collect`, collect);
  await expectSent(api, ROTATE, { overlap: '0s' });
  await expectBlocked('Done');
  await submit('Download shop.creds');
  await expectBlocked('Done', false);
  expect([saved[0]?.name, await saved[0]?.data.text()]).toEqual(['shop.creds', 'the secret']);
});

it('adds no site beyond the limit of leaf nodes', async () => {
  open('', 1);
  await see('1 site of 1');
  await expectBlocked('Add edge site');
});

it('collects, stops, renames and deletes a site', async () => {
  const app = open(`/${SITE}`, -1);
  const { api } = app;
  await expectNeeds(app, [
    ['New credential', 'credentials:write'],
    [/^More actions/, 'credentials:write'],
    ['Collect a stream', 'streams:write'],
    ['Stop collecting SCANS', 'streams:write'],
  ]);
  expect(document.body.textContent).not.toContain('The site’s server has');
  await press('Collect a stream');
  await fill('Stream at the edge', 'TILLS');
  await fill('Subjects', 'a');
  await fill('Destination stream', 'ALL');
  await submit('Collect stream');
  await expectSent(api, `POST ${AT}/actions/collect`, { edge_stream: 'TILLS', subjects: ['a'], stream: 'ALL' });
  await press('Stop collecting SCANS');
  await submit('Stop collecting');
  await expectSent(api, `DELETE ${AT}/edge-streams/SCANS`);
  await press(/^More actions/);
  await press('Rename site');
  await fill('Name', ' Depot ');
  await submit('Rename site');
  await expectSent(api, `PATCH ${AT}`, { name: 'Depot' }, '"v1"');
  await closed();
  await press(/^More actions/);
  await press('Delete site');
  await confirm('Depot Hamburg');
  await expectSent(api, `DELETE ${AT}?remove_sources=true`, undefined, '"v1"');
});

it('names a wrong domain, and lets the old credential of a site last three days', async () => {
  const { api } = open(`/${SITE}`, -1);
  api.amend('GET', /status$/, { reported_domain: 'other', collections: [] });
  await see('The site’s server has the JetStream domain other');
  await see('Not collected');
  await press('New credential');
  await expectBlocked('Issue credential');
  await submit('Routine');
  await submit('Issue credential');
  await expectSent(api, ROTATE, { overlap: '72h' });
  await see('Files for Depot Hamburg');
});

it('says what a collection lacks, and why it stands still', () => {
  const forms = [
    ['', 'a', ''],
    ['A', ' ', ''],
    ['A', 'a..b', ''],
    ['A', 'a', 'B.'],
    ['A', 'a', ''],
  ] as const;
  expect(forms.map(([edgeStream, subjects, stream]) => incomplete({ edgeStream, subjects, stream }) === null)).toEqual([
    false,
    false,
    false,
    false,
    true,
  ]);
  const advice = (state: string, stall_reason: string | null, connected = true) =>
    collectionAdvice({ edge_stream: 'A', status: { state, stall_reason } } as EdgeCollection, connected);
  expect(advice('current', null, false)).toBeNull();
  expect(advice('stalled', 'origin_missing', false)).toContain('once the site is connected');
  expect(advice('stalled', 'origin_missing')).toContain('has no stream A');
  expect(advice('stalled', 'origin_unreachable')).toContain('does not answer');
});
