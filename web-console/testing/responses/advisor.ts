import type { Finding } from '../../src/advisor/api';
import type { Alert, Channel, Delivery, Rule } from '../../src/alerts/api';
import { ACCOUNT, type Call, ORG, page, routes } from '../call';
import { IDS } from '../ids';

const AT = '2026-11-30T09:00:00.000Z';
const STAMPS = { created_at: AT, updated_at: AT, etag: '"v0"' };
const TARGET = { type: 'consumer', name: 'billing-worker', stream: 'ORDERS', id: null } as const;

export const CHANNEL: Channel = {
  id: 'chan_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  organization_id: IDS.org,
  name: 'pager',
  type: 'webhook',
  email: null,
  url: 'https://example.com/alerts',
  enabled: true,
  confirmed: true,
  secret: null,
  secrets_version: 0,
  ...STAMPS,
};

export const RULE: Rule = {
  id: 'rule_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  account_id: IDS.account,
  name: 'orders-lag',
  enabled: true,
  findings: [],
  metric: 'consumer_lag',
  stream: 'ORDERS',
  consumer: 'billing-worker',
  operator: 'above',
  threshold: 1000,
  threshold_percent: null,
  duration: '5m',
  channel_ids: [CHANNEL.id],
  warnings: [],
  ...STAMPS,
};

export const FINDING: Finding = {
  id: 'fnd_0123456789abcdef01234567',
  kind: 'ack_wait_too_short',
  severity: 'warning',
  target: TARGET,
  title: 'ack_wait is shorter than the work takes',
  summary: 'One ack in a hundred takes 41 s or longer, but a message comes again after 30 s.',
  evidence: [{ label: 'p99 of ack latency', value: 41, unit: 'seconds', text: '41 s', affected: false }],
  advice: 'For long jobs, workers can send in-progress acks instead.',
  fixes: [
    {
      id: 'raise_ack_wait',
      label: 'Raise ack_wait to 2 min',
      effect: 'Workers get at least twice the p99.',
      changes: [{ field: 'ack_wait', from: '30s', to: '2m' }],
      permission: 'consumers:write',
      confirm: null,
      max_bytes: null,
    },
  ],
  since: AT,
  confirmed: true,
  dismissal: null,
  etag: '"h1"',
};

const ALERT: Alert = {
  id: 'alrt_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  account_id: IDS.account,
  rule_id: RULE.id,
  rule_name: RULE.name,
  kind: 'consumer_lag',
  target: TARGET,
  state: 'firing',
  title: 'The number of waiting messages is above 1,000',
  detail: 'It is 48,210.',
  since: AT,
  fired_at: AT,
  resolved_at: null,
  resolution: null,
};

const DELIVERY: Delivery = {
  id: 'msg_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  event: 'alert.firing',
  subject: `Firing: ${ALERT.title}`,
  alert_id: ALERT.id,
  state: 'delivered',
  attempts: 1,
  status: 204,
  error: null,
  created_at: AT,
  next_attempt_at: null,
  finished_at: AT,
};

const SETTINGS = {
  window: '15m',
  storm_redeliveries: 100,
  flapping_reconnects: 3,
  abandoned_after: '24h',
  unused_after: '720h',
  expiring_within: '336h',
  outage_after: '2m',
};

/** A list with one open row if the account has the stream ORDERS. */
const one =
  (row: object) =>
  ({ state, query }: Call) =>
    page(state.streams.has('ORDERS') && (query['filter[state]'] ?? 'open') === 'open' ? [row] : []);

function findings(call: Call) {
  const about = { stream: TARGET.stream, consumer: TARGET.name, type: TARGET.type, id: TARGET.id };
  const wanted = Object.entries(about).every(([name, value]) => (call.query[`filter[${name}]`] ?? value) === value);
  return wanted ? one(FINDING)(call) : page([]);
}

function status({ state }: Call) {
  const counts = { critical: 0, warning: Number(state.streams.has('ORDERS')), info: 0, dismissed: 0, omitted: 0 };
  return { checked_at: AT, complete: true, ...counts, settings: SETTINGS };
}

export const advisorRoutes = [
  routes(ACCOUNT, {
    'GET /advisor': status,
    'POST /advisor/actions/check': status,
    'GET /findings': findings,
    'GET /alerts': one(ALERT),
    'GET /alert-rules': one(RULE),
  }),
  routes(`${ORG}/notification-channels`, { GET: one(CHANNEL), 'GET /{channel}/deliveries': one(DELIVERY) }),
];
