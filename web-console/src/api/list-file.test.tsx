import { expect, it } from 'vitest';
import { freightState } from '../../testing/freight';
import { renderApp, renderOrders } from '../../testing/render-app';
import { IDS } from '../../testing/seed';
import { downloads, press, see } from '../../testing/steps';
import { listFile } from './list-file';

const COLUMNS = { cell: (row: string | number | null) => row };

it('joins all pages into CSV in which no text runs as a formula', async () => {
  const file = await listFile(
    (query) =>
      Promise.resolve(
        query['page[after]']
          ? { data: ['a;@b', ' +1', 'say "hi"\n-2'], page: { next: null } }
          : { data: ['=1+1', -1, null], page: { next: 'more' } },
      ),
    COLUMNS,
  );
  expect(file).toEqual({
    text: `\uFEFFcell\r\n"'=1+1"\r\n-1\r\n\r\n"a;'@b"\r\n"' +1"\r\n"say ""hi""\n'-2"\r\n`,
    rows: 6,
    gap: null,
  });
});

it('says when a bound or a region keeps rows out', async () => {
  const endless = await listFile(
    (query) => Promise.resolve({ data: Array<number>(query['page[size]']).fill(1), page: { next: 'more' } }),
    COLUMNS,
  );
  expect(endless.gap).toContain('ends after 50,000 rows');
  const partial = await listFile(
    () => Promise.resolve({ data: [1], page: { next: null }, missing_regions: ['west'] }),
    COLUMNS,
  );
  expect(partial.gap).toBe('west could not be asked.');
});

it('downloads the streams that match the filter, by name', async () => {
  const { api } = renderOrders('/streams?q=ORD&sort=-bytes');
  const saved = downloads();
  await press('Download CSV');
  await see('1 row downloaded.');
  expect(decodeURIComponent(api.calls.findLast((call) => call.includes('500')) ?? '')).toContain(
    'filter[text]=ORD&sort=name',
  );
  expect(await saved[0]?.data.text()).toMatch(/name,subjects,.*\r\n"ORDERS","orders\.>"/);
});

it('saves no audit log when a page of it cannot be read', async () => {
  const { api } = renderApp(`/orgs/${IDS.org}/audit`, freightState());
  const saved = downloads();
  api.amend('GET', /audit-events$/, { page: { next: 'older', prev: null, size: 500 } });
  api.refuse('GET', /audit-events$/, 503, 'unavailable', 'Try later.', ({ query }) => query['page[after]']);
  await press('Download CSV');
  await see('Nothing was downloaded. Try later.');
  expect(saved).toEqual([]);
});
