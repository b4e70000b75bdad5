import type { TestingState } from './seed';

/** An answer that is a problem document. */
export class Refusal extends Error {
  constructor(
    readonly status: number,
    readonly code: string,
    readonly detail: string,
    readonly more: Record<string, unknown> = {},
  ) {
    super(detail);
  }
}

export interface Call {
  state: TestingState;
  now: number;
  params: Record<string, string>;
  /** The last path parameter. */
  id: string;
  query: Record<string, string>;
  body: Record<string, unknown>;
}

/** Returns the body of a success. The status comes from the API document. */
type Handler = (call: Call) => unknown;

export const ACCOUNT = '/v1/accounts/{account}';
export const ORG = '/v1/orgs/{org}';
export const DRY_RUN = { valid: true, changes: [], affected: {}, warnings: [], restorable_until: null };

/** A key is a method and the rest of a path, such as `PATCH /{stream}`. `dry:PATCH` answers the dry run. */
export function routes(prefix: string, handlers: Record<string, Handler>): [string, Handler][] {
  return Object.entries(handlers).map(([key, handler]) => [key.replace(/ |$/, ` ${prefix}`), handler]);
}

export function found<T>(thing: T | undefined): T {
  if (thing === undefined) throw new Refusal(404, 'not_found', 'There is no such resource.');
  return thing;
}

/** Appends a row made from a request. The check of the response vouches for its type. */
export function added<T>(rows: T[], row: object): T {
  rows.push(row as T);
  return row as T;
}

export function remove<T>(rows: T[], matches: (row: T) => boolean): void {
  rows.splice(0, rows.length, ...rows.filter((row) => !matches(row)));
}

export const page = (rows: Iterable<unknown>, next: string | null = null, size = 50) => ({
  data: [...rows],
  page: { next, prev: null, size },
});

/** The page of `rows` that a call asks for. */
export function pageOf({ query }: Call, rows: unknown[]) {
  const size = Number(query['page[size]'] ?? 50);
  const from = Number(query['page[after]'] ?? 0);
  return page(rows.slice(from, from + size), from + size < rows.length ? String(from + size) : null, size);
}
