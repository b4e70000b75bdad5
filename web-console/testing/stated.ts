// Refusals and computed answers that both a test and a picture state.
import type { TestingApi } from './api';
import { type Call, found } from './call';
import { IDS } from './ids';

export const billingAway = (api: TestingApi) =>
  api.refuse('GET', /\/(plans|subscription|usage|budgets|invoices)/, 503, 'unavailable', 'Billing does not answer.');

export const onlyCode = (api: TestingApi, code: string) =>
  api.refuse('POST', /verify$/, 422, 'validation_failed', 'The code does not match.', ({ body }) => body.code !== code);

export function usedLinks(api: TestingApi): void {
  api.refuse('POST', /verify-link$/, 410, 'invalid_request', 'This link has been used or has ended.');
  api.refuse('POST', /password-reset\/confirm$/, 409, 'state_conflict', 'The link was used. Ask for a new one.');
}

/** Refuses the session until it has what the organisation needs. */
export function requireSignIn(api: TestingApi, needs: 'sso' | 'second_factor'): void {
  api.state.signIn.needs = needs;
  const problem = { status: 403, code: `${needs}_required`, detail: 'The organisation refuses this session.' };
  const more = { params: { organization_id: IDS.org } };
  const when = () => api.state.signIn.needs;
  for (const method of ['GET', 'PUT'])
    api.faults.push({ method, path: /orgs|projects|accounts/, ...problem, more, when });
}

export function threeStreamsTooFew(api: TestingApi): void {
  const when = ({ body }: Call) => /"streams":3\b/.test(JSON.stringify(body));
  api.refuse('PATCH', /accounts/, 409, 'limit_below_usage', '15 streams are in use; the limit cannot be 3.', when);
}

export function staleRevision(api: TestingApi, revision: string): void {
  const when = ({ body }: Call) => body.expected_revision === revision;
  api.refuse('PUT', /entries/, 412, 'version_mismatch', 'The key has a newer revision.', when);
}

/** The dry run of an edit that sets `field` to `value` removes so many messages. */
export function editRemoves(api: TestingApi, field: string, value: unknown, messages: number, exact = true): void {
  const impact = { removes: { messages: String(messages), bytes: messages * 100, exact } };
  api.amend('PATCH', /streams|kv/, { impact }, ({ body, query }) => query.dry_run && body[field] === value);
}

export function sixtyGbCost(api: TestingApi): void {
  const cost = { gb_months: '60', amount: 500, amount_without_allowance: 1500 };
  api.amend('GET', /estimate$/, cost, ({ query }) => query.storage_bytes === '60000000000');
}

/** Every change of plan is a downgrade, and the free plan is too small. */
export function downgrades(api: TestingApi): void {
  const later = { kind: 'downgrade', effective_at: '2027-01-01T00:00:00Z', lines: [], subtotal: 0, tax: 0, total: 0 };
  const excess = [
    { limit: 'connections', used: 400, allowed: 150 },
    { limit: 'storage_bytes', used: 200e9, allowed: 15 * 2 ** 30 },
  ];
  const blockers = ['Over these limits: connections (400 in use), storage_bytes (200000000000 in use).'];
  api.amend('GET', /preview$/, later);
  api.amend('GET', /preview$/, { ...later, feasible: false, excess, blockers }, ({ query }) => query.plan === 'free');
}

/** ORDERS without the majority of its nodes. */
export function lostOrders(api: TestingApi): void {
  const orders = found(api.state.streams.get('ORDERS'));
  const replicas = ['eu-a-1', 'eu-b-1', 'eu-c-1'].map((name, i) => ({ name, current: i === 0, offline: i > 0 }));
  const cluster = { name: 'eu-central-1', leader: null, raft_group: 'pg-09', replicas };
  orders.stream.cluster = cluster;
  orders.problem = { state: 'fault', reason: 'no_quorum', message: 'No quorum: writing is refused' };
  api.amend('GET', /cluster$/, { groups: [{ name: 'pg-09', size: 3, cluster, margin: -1, streams: ['ORDERS'] }] });
}
