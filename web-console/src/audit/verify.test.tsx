import { it } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { press, see } from '../../testing/steps';

it('checks the log part by part, and names the event at which the chain breaks', async () => {
  const { api } = renderApp(`/orgs/${IDS.org}/audit`);
  const end = { verified: 15, hash: 'abc', broken_event_id: null as string | null };
  api.answer('GET', /verification$/, ({ query }) =>
    query.after === '10' ? end : { verified: 10, more: query.after === '0' },
  );
  await press('Verify log');
  await see('The log is intact: 15 events checked.');
  end.broken_event_id = 'evt_1';
  await press('Verify log');
  await see('The log was altered. After 15 events, evt_1 was changed');
});
