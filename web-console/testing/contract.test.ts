import { expect, it } from 'vitest';
import { ROUTES, TestingApi } from './api';
import { successOf } from './contract';
import { freightState } from './freight';
import { emptyState, IDS } from './seed';
import { addCopies, addDeadLetters } from './troubled';

const PARAMS: Record<string, string> = { ...IDS, stream: 'ORDERS', consumer: 'billing-worker', bucket: 'settings' };
const QUERY = 'plan=pro&meter=egress_bytes&granularity=day&from=2026-12-01T00:00:00Z&to=2026-12-08T00:00:00Z';
const get = (api: TestingApi, path: string) => api.handle(new Request(`http://console.test${path}?${QUERY}`));

it('answers only operations of the API document', () => {
  const operations = [...ROUTES.keys()].map((route) => route.replace('dry:', '').split(' '));
  expect(operations.filter(([method = '', path = '']) => !successOf(method, path))).toEqual([]);
});

it.each([emptyState(), addCopies(addDeadLetters(freightState()))])(
  'has valid reads for $accountName',
  async (state) => {
    const api = new TestingApi(state);
    for (const route of [...ROUTES.keys()].filter((key) => key.startsWith('GET '))) {
      await get(
        api,
        route.slice(4).replace(/{(\w+)}/g, (_, name: string) => PARAMS[name] ?? name),
      );
    }
    expect([...api.violations]).toEqual([]);
  },
);

it('reports a stated answer or refusal that the document does not allow', async () => {
  const api = new TestingApi();
  api.amend('GET', /me$/, { staff: 'yes' });
  api.refuse('GET', /plans$/, 409, 'no_such_code', 'No.');
  await get(api, '/v1/me');
  await get(api, '/v1/plans');
  expect([...api.violations]).toEqual([
    'GET /v1/me 200: /staff must be boolean',
    expect.stringContaining('409: /code'),
  ]);
});
