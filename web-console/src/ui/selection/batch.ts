import { type ApiError, asApiError } from '../../api/error';
import { CHANGED, type Dependent, type Plan } from './action';

export interface Item {
  id: string;
  name: string;
  state: 'checking' | 'ready' | 'skipped' | 'running' | 'done' | 'failed' | 'unknown';
  text: string;
  plan?: Plan;
}

/** The kinds of items that the person has chosen to include. */
export interface Consent {
  /** Null until the person has answered. Meanwhile those items show as ready. */
  managed: boolean | null;
  needed: boolean;
}

export const skipped = (item: Item, text: string): Item => ({ ...item, state: 'skipped', text });

export const neededBy = (dependents: readonly Dependent[]) =>
  `Needed by ${[...new Set(dependents.map(({ name }) => name))].join(', ')}.`;

/** The dependents of an item that the batch does not remove. */
export function staying(item: Item, items: readonly Item[]): Dependent[] {
  const goes = (key: string) =>
    items.some(({ plan, state }) => plan?.key === key && ['ready', 'running', 'done'].includes(state));
  return item.plan?.dependents?.filter(({ key }) => key === undefined || !goes(key)) ?? [];
}

/** Skips the items that lack consent, and then the items that those need. */
export function withConsent(items: readonly Item[], consent: Consent): readonly Item[] {
  const next = items.map((item) => {
    if (item.state !== 'ready') return item;
    if (item.plan?.managed && consent.managed === false) return skipped(item, 'Terraform may own it.');
    const dependents = consent.needed ? [] : staying(item, items);
    return dependents.length ? skipped(item, neededBy(dependents)) : item;
  });
  return next.every((item, at) => item === items[at]) ? items : withConsent(next, consent);
}

/** Puts each item after its dependents, as far as cycles allow. */
export function dependentsFirst(items: readonly Item[]): Item[] {
  const seen = new Set<Item>();
  const visit = (item: Item): Item[] => {
    if (seen.has(item)) return [];
    seen.add(item);
    const before = items.filter(({ plan }) => item.plan?.dependents?.some(({ key }) => key && key === plan?.key));
    return [...before.flatMap(visit), item];
  };
  return items.flatMap(visit);
}

const isGone = ({ code }: ApiError) => code === 'not_found' || code === 'deleted_recoverable';
const GONE = 'It was deleted meanwhile.';

/** Why an item whose check was refused is skipped. */
export function reasonToSkip(thrown: unknown): string {
  const error = asApiError(thrown);
  return isGone(error) ? GONE : error.message;
}

export function failure(item: Item, thrown: unknown): Item {
  const error = asApiError(thrown);
  if (isGone(error)) return skipped(item, GONE);
  const { status, code, message } = error;
  if (code === 'no_answer' || status >= 500)
    return { ...item, state: 'unknown', text: `${message} Look at it before you try again.` };
  return { ...item, state: 'failed', text: status === 412 ? CHANGED : message };
}

const RETRY_SECONDS = [1, 2, 4, 8, 15, 30];

/** Repeats a call that a rate limit refused. Any other failure may have changed something, and is not repeated. */
export async function withinRateLimit<T>(call: () => Promise<T>, signal: AbortSignal, onWait: () => void): Promise<T> {
  for (const seconds of RETRY_SECONDS) {
    try {
      return await call();
    } catch (error) {
      if (asApiError(error).status !== 429) throw error;
      onWait();
      for (let waited = 0; waited < seconds && !signal.aborted; waited++)
        await new Promise((wake) => setTimeout(wake, 1000));
      if (signal.aborted) throw error;
    }
  }
  return call();
}
