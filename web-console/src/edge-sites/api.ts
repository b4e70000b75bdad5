import { api, body } from '../api/client';
import { ALL, useList } from '../api/resources';
import type { components } from '../api/schema';
import { useWrite } from '../api/use-write';

type S = components['schemas'];
export type EdgeSite = S['EdgeSite'];
export type EdgeSiteStatus = S['EdgeSiteStatus'];
export type EdgeSiteCreate = S['EdgeSiteCreate'];
export type EdgeCollection = S['EdgeCollection'];
export type CollectRequest = S['CollectRequest'];

const CHANGES = ['edge-sites', 'edge-site-status', 'users', 'groups', 'streams', 'stream'];

async function allPages<Row>(
  read: (query: typeof ALL & { 'page[after]'?: string }) => Promise<{ data: Row[]; page: { next: string | null } }>,
): Promise<Row[]> {
  let page = await read(ALL);
  const rows = [...page.data];
  while (page.page.next) {
    page = await read({ ...ALL, 'page[after]': page.page.next });
    rows.push(...page.data);
  }
  return rows;
}

export function useEdgeSites(account: string) {
  return useList(['edge-sites', account], () =>
    allPages(async (query) =>
      body(await api.GET('/v1/accounts/{account}/edge-sites', { params: { path: { account }, query } })),
    ),
  );
}

export function useEdgeSiteStatuses(account: string) {
  return useList(['edge-site-status', account], () =>
    allPages(async (query) =>
      body(await api.GET('/v1/accounts/{account}/edge-site-statuses', { params: { path: { account }, query } })),
    ),
  );
}

export function useEdgeSite(site: string) {
  return useList(['edge-sites', site], async () =>
    body(await api.GET('/v1/edge-sites/{site}', { params: { path: { site } } })),
  );
}

export function useEdgeSiteStatus(site: string) {
  return useList(['edge-site-status', site], async () =>
    body(await api.GET('/v1/edge-sites/{site}/status', { params: { path: { site } } })),
  );
}

export function useCreateEdgeSite(account: string) {
  return useWrite({
    changes: CHANGES,
    send: async (site: EdgeSiteCreate, header) =>
      body(await api.POST('/v1/accounts/{account}/edge-sites', { params: { path: { account }, header }, body: site })),
  });
}

export function useChangeEdgeSite(site: EdgeSite) {
  return useWrite({
    changes: CHANGES,
    send: (patch: S['EdgeSitePatch']) =>
      api.PATCH('/v1/edge-sites/{site}', {
        params: { path: { site: site.id }, header: { 'If-Match': site.etag } },
        headers: { 'Content-Type': 'application/merge-patch+json' },
        body: patch,
      }),
  });
}

export function useCollect() {
  return useWrite({
    changes: CHANGES,
    send: async ({ site, ...request }: CollectRequest & { site: string }, header) =>
      body(
        await api.POST('/v1/edge-sites/{site}/actions/collect', { params: { path: { site }, header }, body: request }),
      ),
  });
}

export function useStopCollecting(site: string) {
  return useWrite({
    changes: CHANGES,
    send: (name: string) =>
      api.DELETE('/v1/edge-sites/{site}/edge-streams/{edge_stream}', { params: { path: { site, edge_stream: name } } }),
  });
}

/** Gives the text of a new .creds file; the site's earlier credentials end after the overlap. */
export function useIssueForSite() {
  return useWrite({
    changes: CHANGES,
    send: async ({ user, overlap }: { user: string; overlap: string }, header) => {
      const { creds } = body(
        await api.POST('/v1/users/{user}/actions/rotate', { params: { path: { user }, header }, body: { overlap } }),
      );
      if (!creds) throw new Error('The credential was issued, but its answer was lost. Issue another one.');
      return creds;
    },
  });
}

export function useDeleteEdgeSite(site: EdgeSite) {
  return useWrite({
    changes: [...CHANGES, 'connections'],
    send: (removeSources: boolean) =>
      api.DELETE('/v1/edge-sites/{site}', {
        params: {
          path: { site: site.id },
          query: { remove_sources: removeSources },
          header: { 'If-Match': site.etag },
        },
      }),
  });
}
