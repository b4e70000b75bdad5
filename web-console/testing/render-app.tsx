import { QueryClientProvider } from '@tanstack/react-query';
import { createMemoryHistory, RouterProvider } from '@tanstack/react-router';
import { configure, render } from '@testing-library/react';
import { userEvent } from '@testing-library/user-event';
import { expect, onTestFinished, vi } from 'vitest';
import { makeQueryClient } from '../src/api/query-client';
import type { Stream } from '../src/api/types';
import { Appearance } from '../src/frame/Appearance';
import { makeRouter } from '../src/router';
import { TestingApi } from './api';
import { emptyState, IDS, makeStream, type TestingState } from './seed';

// The machine that runs the tests may be busy; a wait ends as soon as its condition holds.
configure({ asyncUtilTimeout: 60_000 });
// By default each failed poll of a wait formats the whole document. setup-dom.ts prints it when a test fails.
configure({ getElementError: (message) => new Error(message ?? undefined) });

/** The whole console at a path, over a testing API that answers in place of the network. */
export function renderApp(path: string, state: TestingState = emptyState()) {
  const api = new TestingApi(state);
  vi.stubGlobal('fetch', (request: Request) => api.handle(request));
  const router = makeRouter(createMemoryHistory({ initialEntries: [path] }));
  const client = makeQueryClient();
  onTestFinished(() => {
    client.clear();
    expect([...api.violations], 'differences from openapi.json').toEqual([]);
  });
  render(
    <Appearance>
      <QueryClientProvider client={client}>
        <RouterProvider router={router} />
      </QueryClientProvider>
    </Appearance>,
  );
  return { api, state, router, client, user: userEvent.setup({ delay: null }) };
}

export const ACCOUNT_API = `/v1/accounts/${IDS.account}`;
export const ORG_API = `/v1/orgs/${IDS.org}`;

/** A page of an account whose only stream is ORDERS. */
export function renderOrders(path: string, stream: Partial<Stream> = {}, state: TestingState = emptyState()) {
  state.streams.set('ORDERS', makeStream('ORDERS', ['orders.>'], stream));
  return renderApp(`/accounts/${IDS.account}${path}`, state);
}
