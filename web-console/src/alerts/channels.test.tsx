import { expect, it } from 'vitest';
import { ACCOUNT_API, ORG_API, renderOrders } from '../../testing/render-app';
import { CHANNEL, RULE } from '../../testing/responses/advisor';
import { confirm, expectBlocked, expectNeeds, expectSent, fill, press, see, submit, tick } from '../../testing/steps';

const CHANNELS = `${ORG_API}/notification-channels`;
const PAGER = `${CHANNELS}/${CHANNEL.id}`;
const MENU = 'More actions: change or delete pager';

it('adds an address, and confirms it with the mailed code', async () => {
  const app = renderOrders('/alerts');
  const { api } = app;
  await see('Firing', 'tbody');
  await expectNeeds(app, [
    ['Add channel', 'accounts:write'],
    ['Create rule', 'streams:write'],
  ]);
  api.answer('POST', /channels/, { ...CHANNEL, type: 'email', email: 'a@example.com', confirmed: false });
  await press('Add channel');
  await fill('Name', 'On call');
  await expectBlocked('Add channel');
  await fill('E-mail address', 'Ann <a@example.com>');
  await submit('Add channel');
  await expectSent(api, `POST ${CHANNELS}`, { name: 'On call', type: 'email', enabled: true, email: 'a@example.com' });
  await submit('Send a new code');
  await expectSent(api, `POST ${PAGER}/actions/send-code`);
  await fill('Code', '123456');
  await submit('Confirm address');
  await expectSent(api, `POST ${PAGER}/actions/confirm`, { code: '123456' });
});

it('offers another secret when that of a new webhook was lost, and hides it until asked', async () => {
  const { api } = renderOrders('/alerts');
  api.answer('POST', /channels$/, CHANNEL);
  api.answer('POST', /rotate$/, { ...CHANNEL, secret: 'whsec_new' });
  await press('Add channel');
  await fill('Name', 'pager');
  await submit('Webhook');
  await fill('URL', 'https://example.com/a');
  await submit('Add channel');
  await expectSent(api, `POST ${CHANNELS}`, {
    name: 'pager',
    type: 'webhook',
    enabled: true,
    url: 'https://example.com/a',
  });
  await submit('Replace secret');
  await expectSent(api, `POST ${PAGER}/actions/rotate`);
  await see('Signing secret of pager');
  expect(document.body.innerHTML).not.toContain('whsec_new');
  await submit('Show');
  await see('whsec_new');
});

it('tests, switches off and deletes a channel, whose key is needed again only for another URL', async () => {
  const { api } = renderOrders('/alerts?tab=channels');
  api.amend('GET', /channels$/, { data: [{ ...CHANNEL, type: 'pagerduty' }] });
  for (const method of ['POST', 'PATCH', 'DELETE']) api.answer(method, /channels\//);
  await press('Send test');
  await expectSent(api, `POST ${PAGER}/actions/test`);
  await see('Delivered', 'tbody');
  await press(MENU);
  await press('Change channel');
  await fill('Integration URL', 'https://example.com/other');
  await expectBlocked('Change channel');
  await fill('Integration URL', String(CHANNEL.url));
  await tick(/^Switched on/);
  await submit('Change channel');
  await expectSent(api, `PATCH ${PAGER}`, { name: 'pager', enabled: false }, CHANNEL.etag);
  await see('Channel pager changed.');
  await press(MENU);
  await press('Delete channel');
  await confirm('pager');
  await expectSent(api, `DELETE ${PAGER}`, undefined, CHANNEL.etag);
});

it('creates a rule on a share of a limit, switches another off and deletes it', async () => {
  const { api } = renderOrders('/alerts?tab=rules');
  for (const method of ['POST', 'PATCH', 'DELETE']) api.answer(method, /alert-rules/);
  await press('Create rule');
  await fill('Name', 'Quiet');
  await fill('Watch', 'connections');
  await submit('Below');
  await submit('% of the limit');
  await fill('Threshold', '5');
  await fill('Fire after', '10');
  await tick(/^pager/);
  await submit('Create rule');
  const common = { findings: [], channel_ids: [CHANNEL.id] };
  await expectSent(api, `POST ${ACCOUNT_API}/alert-rules`, {
    ...common,
    name: 'Quiet',
    enabled: true,
    metric: 'connections',
    stream: null,
    consumer: null,
    operator: 'below',
    threshold: null,
    threshold_percent: 5,
    duration: '10m',
  });
  await see('Rule Quiet created.');

  await press('More actions: change or delete orders-lag');
  await press('Change rule');
  await tick(/^Switched on/);
  await tick(/^pager/);
  await submit('Change rule');
  const { name, metric, stream, consumer, operator, threshold, threshold_percent, duration } = RULE;
  await expectSent(
    api,
    `PATCH /v1/alert-rules/${RULE.id}`,
    {
      name,
      metric,
      stream,
      consumer,
      operator,
      threshold,
      threshold_percent,
      duration,
      enabled: false,
      findings: [],
      channel_ids: [],
    },
    RULE.etag,
  );
  await see('Rule orders-lag changed.');
  await press('More actions: change or delete orders-lag');
  await press('Delete rule');
  await confirm('orders-lag');
  await expectSent(api, `DELETE /v1/alert-rules/${RULE.id}`, undefined, RULE.etag);
});
