import { api, body } from '../api/client';
import { filledPage } from '../api/filled-page';
import { useLiveInterval } from '../api/queries';
import type { components } from '../api/schema';
import { usePages } from '../api/use-pages';
import { useQuery } from '../api/use-query';
import { useWrite } from '../api/use-write';

type S = components['schemas'];

export type Alert = S['Alert'];
export type Rule = S['AlertRule'];
export type RuleBody = S['AlertRuleCreate'];
export type Metric = S['AlertMetric'];
export type Channel = S['NotificationChannel'];
export type Delivery = S['AlertDelivery'];

const RULES = ['alert-rules', 'alerts'];
const CHANNELS = ['channels', 'deliveries'];
const MOST = 500;
const RULES_INTERVAL_MS = 30_000;

export function useAlerts(account: string, state: 'open' | 'resolved') {
  return usePages(['alerts', account, state], async (page) =>
    body(
      await api.GET('/v1/accounts/{account}/alerts', {
        params: { path: { account }, query: { 'filter[state]': state, ...page } },
      }),
    ),
  );
}

export function useRules(account: string) {
  return useQuery({
    queryKey: ['alert-rules', account],
    queryFn: async () =>
      (
        await filledPage(MOST, async (query) =>
          body(await api.GET('/v1/accounts/{account}/alert-rules', { params: { path: { account }, query } })),
        )
      ).data,
    // The rules' warnings cost a reading of the broker.
    refetchInterval: useLiveInterval() && RULES_INTERVAL_MS,
  });
}

/** Creates a rule, or changes the one given. */
export function useSaveRule(account: string, rule: Rule | null) {
  return useWrite({
    changes: RULES,
    send: async (fields: RuleBody, header) => {
      await (rule
        ? api.PATCH('/v1/alert-rules/{rule}', {
            params: { path: { rule: rule.id }, header: { 'If-Match': rule.etag } },
            body: fields,
          })
        : api.POST('/v1/accounts/{account}/alert-rules', { params: { path: { account }, header }, body: fields }));
    },
  });
}

export function useDeleteRule() {
  return useWrite({
    changes: RULES,
    send: (rule: Rule) =>
      api.DELETE('/v1/alert-rules/{rule}', {
        params: { path: { rule: rule.id }, header: { 'If-Match': rule.etag } },
      }),
  });
}

export function useChannels(org: string) {
  return useQuery({
    queryKey: ['channels', org],
    queryFn: async () =>
      (
        await filledPage(MOST, async (query) =>
          body(await api.GET('/v1/orgs/{org}/notification-channels', { params: { path: { org }, query } })),
        )
      ).data,
    refetchInterval: useLiveInterval(),
  });
}

const pathOf = (channel: Channel) => ({ org: channel.organization_id, channel: channel.id });

/** Creates a channel, or changes the one given. */
export function useSaveChannel(org: string, channel: Channel | null) {
  return useWrite({
    changes: CHANNELS,
    send: async ({ type, ...fields }: S['NotificationChannelCreate'], header) =>
      body(
        await (channel
          ? api.PATCH('/v1/orgs/{org}/notification-channels/{channel}', {
              params: { path: pathOf(channel), header: { 'If-Match': channel.etag } },
              body: fields,
            })
          : api.POST('/v1/orgs/{org}/notification-channels', {
              params: { path: { org }, header },
              body: { type, ...fields },
            })),
      ),
  });
}

export function useDeleteChannel(channel: Channel) {
  return useWrite({
    changes: CHANNELS,
    send: () =>
      api.DELETE('/v1/orgs/{org}/notification-channels/{channel}', {
        params: { path: pathOf(channel), header: { 'If-Match': channel.etag } },
      }),
  });
}

export function useTestChannel() {
  return useWrite({
    changes: CHANNELS,
    send: (channel: Channel, header) =>
      api.POST('/v1/orgs/{org}/notification-channels/{channel}/actions/test', {
        params: { path: pathOf(channel), header },
      }),
  });
}

export function useChannelAction(channel: Channel, action: 'rotate' | 'send-code') {
  return useWrite({
    changes: CHANNELS,
    send: async (_: undefined, header) =>
      body(
        await api.POST(`/v1/orgs/{org}/notification-channels/{channel}/actions/${action}`, {
          params: { path: pathOf(channel), header },
        }),
      ),
  });
}

export function useConfirmChannel(channel: Channel) {
  return useWrite({
    changes: CHANNELS,
    send: (code: string) =>
      api.POST('/v1/orgs/{org}/notification-channels/{channel}/actions/confirm', {
        params: { path: pathOf(channel) },
        body: { code },
      }),
  });
}

export function useDeliveries(channel: Channel) {
  return usePages(['deliveries', channel.id], async (query) =>
    body(
      await api.GET('/v1/orgs/{org}/notification-channels/{channel}/deliveries', {
        params: { path: pathOf(channel), query },
      }),
    ),
  );
}
