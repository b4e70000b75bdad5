import { type Call, found, Refusal } from './call';
import { leastAnswerOf, matchPath, successOf, violationsOf } from './contract';
import { accountRoutes } from './responses/account';
import { advisorRoutes } from './responses/advisor';
import { billingRoutes } from './responses/billing';
import { booksRoutes } from './responses/books';
import { bucketsRoutes } from './responses/buckets';
import { connectorsRoutes } from './responses/connectors';
import { consumersRoutes } from './responses/consumers';
import { credentialsRoutes } from './responses/credentials';
import { deskRoutes } from './responses/desk';
import { failoverRoutes } from './responses/failover';
import { historyRoutes } from './responses/history';
import { linksRoutes } from './responses/links';
import { mqttRoutes } from './responses/mqtt';
import { peopleRoutes } from './responses/people';
import { relationsRoutes } from './responses/relations';
import { schemasRoutes } from './responses/schemas';
import { CSRF, sessionRoutes } from './responses/session';
import { sharingRoutes } from './responses/sharing';
import { snapshotsRoutes } from './responses/snapshots';
import { staffRoutes } from './responses/staff';
import { streamsRoutes } from './responses/streams';
import { emptyState, IDS, newId, type TestingState } from './seed';

export const ROUTES = new Map(
  [
    accountRoutes,
    advisorRoutes,
    billingRoutes,
    booksRoutes,
    bucketsRoutes,
    connectorsRoutes,
    relationsRoutes,
    consumersRoutes,
    credentialsRoutes,
    deskRoutes,
    failoverRoutes,
    historyRoutes,
    linksRoutes,
    peopleRoutes,
    schemasRoutes,
    sessionRoutes,
    sharingRoutes,
    snapshotsRoutes,
    mqttRoutes,
    staffRoutes,
    streamsRoutes,
  ].flat(2),
);

const PUBLIC = /^\/v1\/(links|openapi|plans|signup|invitations\/preview|password-reset|sso-links)/;

interface Match {
  method: string;
  path: RegExp;
  when?: (call: Call) => unknown;
}

/** A refusal that a test states. `more` holds further fields of the problem. */
export type Fault = Match & { status: number; code: string; detail: string; more?: Record<string, unknown> };

/** A call that is no GET, as it was sent. */
export interface Write {
  method: string;
  /** With its query. */
  address: string;
  headers: Headers;
  body: unknown;
}

/** Fields of an answer. A `Response` is sent as it is. */
type Stated = object | ((call: Call) => object);

/**
 * Example responses for tests and screenshots, each checked against openapi.json. Writes are stored as sent. Only the
 * session, the CSRF token and preconditions are enforced: a test states any other refusal or computed answer.
 */
export class TestingApi {
  faults: Fault[] = [];
  /** Calls of this path get no answer. */
  slow: RegExp | null = null;
  readonly calls: string[] = [];
  /** Differences from the API document. The fixtures fail a test that leaves any. */
  readonly violations = new Set<string>();
  /** Oldest first, without dry runs. */
  readonly writes: Write[] = [];
  private readonly answers: (Match & { stated: Stated })[] = [];
  private readonly amendments: (Match & { fields: object })[] = [];

  constructor(readonly state: TestingState = emptyState()) {}

  refuse(method: string, path: RegExp, status: number, code: string, detail: string, when?: Match['when']): void {
    this.faults.push({ method, path, status, code, detail, when });
  }

  /** Replaces fields in the answers to matching calls. The latest matching amendment applies. */
  amend(method: string, path: RegExp, fields: object, when?: Match['when']): void {
    this.amendments.unshift({ method, path, fields, when });
  }

  /**
   * Lets matching calls succeed whatever their precondition, and stores nothing. Required fields that are not stated
   * get the plainest value that the document allows. The latest matching answer applies.
   */
  answer(method: string, path: RegExp, stated: Stated = {}): void {
    this.answers.unshift({ method, path, stated });
  }

  async handle(request: Request): Promise<Response> {
    const { method } = request;
    const { pathname, search, searchParams } = new URL(request.url);
    const sent = await request.text();
    const isFile = request.headers.get('content-type') === 'application/octet-stream';
    const body = (isFile ? {} : JSON.parse(sent || '{}')) as Call['body'];
    this.calls.push(`${method} ${pathname}${search}`);
    if (this.slow?.test(pathname)) await new Promise(() => undefined);
    const { path, params } = matchPath(pathname);
    const query = Object.fromEntries(searchParams);
    const call = {
      state: this.state,
      now: this.state.now(),
      params,
      id: Object.values(params).at(-1) ?? '',
      query,
      body,
    };
    const matches = (match: Match) =>
      match.method === method && match.path.test(pathname) && (!match.when || match.when(call));
    const requestId = newId('req');
    const json = (status: number, type: string, value: object) => {
      const text = JSON.stringify(value);
      for (const violation of violationsOf(method, path, status, JSON.parse(text))) this.violations.add(violation);
      return new Response(text, { status, headers: { 'content-type': type, 'x-request-id': requestId } });
    };
    try {
      const stated = this.answers.find(matches)?.stated;
      const dry = query.dry_run === 'true';
      checkRequest(request, path, call, Boolean(stated));
      if (method !== 'GET' && !dry)
        this.writes.push({
          method,
          address: pathname + search,
          headers: request.headers,
          body: sent ? body : undefined,
        });
      const fault = this.faults.find(matches);
      if (fault) throw new Refusal(fault.status, fault.code, fault.detail, fault.more);
      const route = `${dry ? 'dry:' : ''}${method} ${path}`;
      const handler = stated ? () => statedAnswer(stated, call, method, path) : ROUTES.get(route);
      if (!handler) throw new Refusal(404, 'not_found', `testing/responses has no ${route}.`);
      const answer = handler(call);
      if (answer instanceof Response) return answer;
      const status = dry ? 200 : found(successOf(method, path));
      if (status === 204) return new Response(null, { status });
      if (typeof answer === 'string') return new Response(answer, { status });
      if (Array.isArray(answer)) return json(status, 'application/json', answer);
      return json(status, 'application/json', { ...(answer as object), ...this.amendments.find(matches)?.fields });
    } catch (error) {
      if (!(error instanceof Refusal)) {
        this.violations.add(`${method} ${path}: ${String(error)}`);
        throw error;
      }
      const { status, code, detail, more } = error;
      const kind = { type: `https://docs.penstock.cloud/errors/${code}`, title: code.replaceAll('_', ' ') };
      const problem = { ...kind, status, code, detail, request_id: requestId, retryable: status >= 500, ...more };
      return json(status, 'application/problem+json', problem);
    }
  }
}

function statedAnswer(stated: Stated, call: Call, method: string, path: string): object {
  const fields: object = typeof stated === 'function' ? stated(call) : stated;
  if (fields instanceof Response || Array.isArray(fields)) return fields;
  const least = leastAnswerOf(method, path, call.query.dry_run ? 200 : found(successOf(method, path)));
  return Array.isArray(least) ? least : { ...(least as object), ...fields };
}

function checkRequest({ method, headers }: Request, path: string, call: Call, stated: boolean): void {
  if (PUBLIC.test(path)) return;
  if (!call.state.session) throw new Refusal(401, 'unauthenticated', 'There is no session. Sign in first.');
  if ((call.params.account ?? IDS.account) !== IDS.account) throw new Refusal(404, 'not_found', 'No such account.');
  if (method === 'GET') return;
  if (headers.get('x-csrf-token') !== CSRF) throw new Refusal(403, 'csrf_failed', 'X-CSRF-Token is wrong.');
  if (/\/(credentials|tokens)$/.test(path) && !headers.has('idempotency-key'))
    throw new Refusal(400, 'idempotency_key_required', 'Send Idempotency-Key.');
  if (method === 'PUT' && path.endsWith('/auth-callout') && !call.state.access.callout) return;
  // A KV entry has its precondition in the body.
  if (method === 'POST' || call.params.key || stated) return;
  const current = ROUTES.get(`GET ${path}`)?.(call) as { etag?: string } | undefined;
  if (method === 'PUT' && call.query.dry_run && !headers.has('if-match')) return;
  if (current?.etag && current.etag !== headers.get('if-match'))
    throw new Refusal(412, 'version_mismatch', 'It was changed meanwhile.');
}
