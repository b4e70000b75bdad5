export const IDS = {
  org: 'org_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  project: 'proj_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  account: 'acct_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
  group: 'skg_01J9ZQ4T7YJ3M5X8R2B6C0D1EF',
};

let serial = 0;

export function newId(prefix: string): string {
  serial += 1;
  return `${prefix}_01J9ZQ4T7YJ3M5X8R2B6${String(serial).padStart(6, '0')}`;
}

export const iso = (ms: number): string => new Date(ms).toISOString();

export const DAY = 86_400_000;

export const ACCOUNT_KEY = `A${'D5Q2TZCL7LQ'.repeat(5)}`;

/** A well-formed id that is always the same for a name. */
export const idOf = (prefix: string, name: string): string => `${prefix}_${name.toUpperCase().replace(/[^0-9A-Z]/g, '').padStart(26, '0')}`;

export const stamps = (ms: number) => ({ created_at: iso(ms), updated_at: iso(ms), etag: '"v1"' });
