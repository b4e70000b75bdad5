import { replaceEqualDeep } from '@tanstack/react-query';
import { useSyncExternalStore } from 'react';
import type { Zone } from './format';
import type { Clock } from './typed/time';

/** Choices a person made in this browser. No secret and no data of an account goes in here. */
export interface Prefs {
  zone: Zone;
  /** Seconds between two reads of live values; 0 is off. */
  refreshSeconds: 0 | 5 | 30;
  /** Single-key shortcuts in tables. */
  keys: boolean;
  /** The id of the account that was open last; `/` opens it again. */
  account: string | null;
  /** The id of the organisation that was last entered by single sign-on. */
  ssoOrg: string | null;
}

const KEY = 'penstock-prefs';
const DEFAULTS: Prefs = { zone: 'utc', refreshSeconds: 5, keys: true, account: null, ssoOrg: null };

function read(): Prefs {
  try {
    const stored: unknown = JSON.parse(localStorage.getItem(KEY) ?? '{}');
    const found = (typeof stored === 'object' && stored !== null ? stored : {}) as Partial<Prefs>;
    return {
      zone: found.zone === 'local' ? 'local' : 'utc',
      refreshSeconds: found.refreshSeconds === 0 || found.refreshSeconds === 30 ? found.refreshSeconds : 5,
      keys: found.keys !== false,
      account: typeof found.account === 'string' ? found.account : null,
      ssoOrg: typeof found.ssoOrg === 'string' ? found.ssoOrg : null,
    };
  } catch {
    return DEFAULTS;
  }
}

let current = read();
const listeners = new Set<() => void>();

export function setPrefs(change: Partial<Prefs>): void {
  // Keeping an equal object spares every reader a render.
  current = replaceEqualDeep(current, { ...current, ...change });
  try {
    localStorage.setItem(KEY, JSON.stringify(current));
  } catch {
    // A browser that stores nothing keeps the choice until the page is closed.
  }
  for (const listener of listeners) listener();
}

/** The present and the chosen zone, for reading a typed time. */
export function currentClock(): Clock {
  return { zone: current.zone, now: Date.now() };
}

export function usePrefs(): Prefs {
  return useSyncExternalStore(
    (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    () => current,
  );
}
