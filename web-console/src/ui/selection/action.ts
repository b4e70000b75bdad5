/** Something that needs an item. */
export interface Dependent {
  /** The `key` of its own plan, if it can be selected in the same list. */
  key?: string;
  name: string;
}

/** What an action would do to one item. */
export interface Plan {
  impact: string;
  key?: string;
  dependents?: readonly Dependent[];
  /** The item has managed fields, which is the only trace that Terraform leaves. */
  managed?: boolean;
  /** Returns the result in words. `until` is the end of a timed action. */
  run: (until: string) => Promise<string>;
}

/** An action on the selected rows of a list. */
export interface BulkAction<Row> {
  verb: string;
  /** A destructive action needs a typed confirmation, and a timed one needs an end. */
  kind: 'destructive' | 'timed' | 'plain';
  consequence: string;
  /** Why the person may not use it, or null. */
  denied: string | null;
  /** Changes nothing. Returns the plan, or the reason to skip the row. */
  check: (row: Row, selected: readonly Row[]) => Promise<Plan | string>;
}

export const CHANGED = 'It was changed or created again after the check.';

/** Stands in for `If-Match` on routes that have none. */
export function requireSame(checked: { etag: string }, current: { etag: string }): void {
  if (checked.etag !== current.etag) throw new Error(CHANGED);
}
