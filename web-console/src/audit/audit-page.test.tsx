import { expect, it, vi } from 'vitest';
import { renderApp } from '../../testing/render-app';
import { freightState } from '../../testing/freight';
import { IDS } from '../../testing/seed';
import { downloads, fill, press } from '../../testing/steps';

it('leaves out what tokens published until it is asked for, also in the file', async () => {
  const { api } = renderApp(`/orgs/${IDS.org}/audit?since=24h`, freightState());
  const saved = downloads();
  const asked = () => decodeURIComponent(api.calls.findLast((call) => call.includes('audit-events')) ?? '');
  await vi.waitFor(() => expect(asked()).toContain('publishes=exclude'));
  await fill('Action', 'message.published');
  await vi.waitFor(() => expect(asked()).toContain('filter[action]=message.published&publishes=include'));
  await fill('Action', 'all');
  await vi.waitFor(() => expect(asked()).toContain('page[size]=50&publishes=include'));
  await press('Download CSV');
  await vi.waitFor(() => expect(saved).toHaveLength(1));
  expect(asked()).toMatch(/\?publishes=include&.*page\[size\]=500/);
});
