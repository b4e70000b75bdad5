import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

type S = components['schemas'];

export type Finding = S['AdvisorFinding'];
export type FindingKind = S['FindingKind'];
export type Fix = S['FindingFix'];
export type Target = S['FindingTarget'];
export type AdvisorStatus = S['AdvisorStatus'];
export type AdvisorSettings = S['AdvisorSettings'];

const OWN = ['advisor', 'findings', 'alerts', 'streams', 'stream', 'consumers'];

export function useAdvisor(account: string, leastIntervalMs = 0) {
  const live = useLiveInterval();
  return useQuery({
    queryKey: ['advisor', account],
    queryFn: async () => body(await api.GET('/v1/accounts/{account}/advisor', { params: { path: { account } } })),
    refetchInterval: live && Math.max(live, leastIntervalMs),
  });
}

/** Narrows findings to an object, or to a type of object. A stream's include those of its consumers. */
export interface FindingScope {
  stream?: string;
  consumer?: string;
  id?: string;
  type?: Target['type'];
}

/** The server sends them worst first. */
export function useFindings(account: string, state: 'open' | 'dismissed', of: FindingScope = {}) {
  const scope = {
    'filter[stream]': of.stream,
    'filter[consumer]': of.consumer,
    'filter[id]': of.id,
    'filter[type]': of.type,
  };
  return usePages(['findings', account, state, of], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/findings', {
        params: { path: { account }, query: { 'filter[state]': state, ...scope, ...page } },
      }),
    ),
  );
}

/** All open warnings and critical findings. Advice comes last, so the reading stops there. */
export function useWarnings(account: string) {
  return useQuery({
    queryKey: ['findings', account, 'warnings'],
    refetchInterval: useLiveInterval(),
    queryFn: async () => {
      const found: Finding[] = [];
      const query: { 'page[size]': number; 'page[after]'?: string } = { 'page[size]': 100 };
      for (;;) {
        const { data, page } = body(
          await api.GET('/v1/accounts/{account}/findings', { params: { path: { account }, query } }),
        );
        found.push(...data.filter(({ severity }) => severity !== 'info'));
        if (!page.next || data.at(-1)?.severity === 'info') return found;
        query['page[after]'] = page.next;
      }
    },
  });
}

export function useCheck(account: string) {
  return useWrite({
    changes: OWN,
    send: () => api.POST('/v1/accounts/{account}/advisor/actions/check', { params: { path: { account } } }),
  });
}

export function useSaveSettings(account: string) {
  return useWrite({
    changes: OWN,
    send: (patch: S['AdvisorSettingsPatch']) =>
      api.PATCH('/v1/accounts/{account}/advisor/settings', { params: { path: { account } }, body: patch }),
  });
}

async function sendFix(account: string, finding: Finding, fix: Fix, key: string | null) {
  return body(
    await api.POST('/v1/accounts/{account}/findings/{finding}/actions/fix', {
      params: {
        path: { account, finding: finding.id },
        query: key ? {} : { dry_run: true },
        header: { 'If-Match': finding.etag, ...(key ? { 'Idempotency-Key': key } : {}) },
      },
      body: {
        fix: fix.id,
        ...(fix.confirm ? { confirm: fix.confirm } : {}),
        ...(fix.max_bytes === null ? {} : { max_bytes: fix.max_bytes }),
      },
    }),
  );
}

export function useFixDryRun(account: string, finding: Finding, fix: Fix) {
  return useQuery({
    queryKey: ['fix-dry-run', account, finding.etag, fix.id],
    gcTime: 0,
    retry: false,
    queryFn: () => sendFix(account, finding, fix, null),
  });
}

export function useApplyFix(account: string) {
  return useWrite({
    changes: [...OWN, 'account', 'consumer', 'users', 'issuances'],
    send: ({ finding, fix }: { finding: Finding; fix: Fix }, header) =>
      sendFix(account, finding, fix, header['Idempotency-Key']),
  });
}

export function useDismiss(account: string, finding: string) {
  return useWrite({
    changes: OWN,
    send: (reason: string) =>
      api.POST('/v1/accounts/{account}/findings/{finding}/actions/dismiss', {
        params: { path: { account, finding } },
        body: { reason },
      }),
  });
}

export function useRestore(account: string, finding: string) {
  return useWrite({
    changes: OWN,
    send: () =>
      api.POST('/v1/accounts/{account}/findings/{finding}/actions/restore-finding', {
        params: { path: { account, finding } },
      }),
  });
}
