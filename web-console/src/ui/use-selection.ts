import { useState } from 'react';

export interface Selection<Row> {
  scope: string;
  /** The selected rows, in the list's order. */
  rows: Row[];
  all: boolean;
  disabled: boolean;
  has: (row: Row) => boolean;
  id: (row: Row) => string;
  name: (row: Row) => string;
  /** With `range`, also the rows between this one and the one toggled last. */
  toggle: (row: Row, range?: boolean) => void;
  toggleAll: () => void;
  drop: (ids: readonly string[]) => void;
}

interface Options<Row> {
  /** What the rows belong to, such as an account. A change clears the selection. */
  scope: string;
  rows: readonly Row[];
  id: (row: Row) => string;
  name?: (row: Row) => string;
  /** True while the list still shows the rows of another account or filter. */
  disabled?: boolean;
}

/** A selection of shown rows. A row that leaves the list is unselected, and stays so when it returns. */
export function useSelection<Row>({ scope, rows, id, name = id, disabled = false }: Options<Row>): Selection<Row> {
  const [state, setState] = useState({ scope, ids: new Set<string>(), last: '' });
  const set = (next: readonly Row[], last = '') => setState({ scope, ids: new Set(next.map(id)), last });
  const has = (row: Row) => !disabled && state.scope === scope && state.ids.has(id(row));
  const selected = rows.filter(has);
  if (selected.length < state.ids.size) set(selected);
  const all = selected.length > 0 && selected.length === rows.length;

  const toggle = (row: Row, range = false) => {
    const ids = rows.map(id);
    const to = ids.indexOf(id(row));
    const from = range && ids.includes(state.last) ? ids.indexOf(state.last) : to;
    const within = (at: number) => at >= Math.min(from, to) && at <= Math.max(from, to);
    set(
      rows.filter((other, at) => (within(at) ? !has(row) : has(other))),
      id(row),
    );
  };
  return {
    scope,
    rows: selected,
    all,
    disabled,
    has,
    id,
    name,
    toggle,
    toggleAll: () => set(all ? [] : rows),
    drop: (ids) => set(selected.filter((row) => !ids.includes(id(row)))),
  };
}
