/** A layered layout: edges run from left to right, and unconnected parts stand below each other. Pure. */

export interface Link {
  from: string;
  to: string;
}

export interface Place {
  column: number;
  /** Of the centre, in pixels. */
  y: number;
}

export interface Layout<L> {
  places: Map<string, Place>;
  /** A route has a place in each column that it touches. It runs backwards where its link closes a cycle. */
  routes: { link: L; places: Place[] }[];
  columns: number;
  height: number;
}

/** A box, or the room that a long edge takes in a column. */
interface Slot extends Place {
  height: number;
  before: Slot[];
  after: Slot[];
}

const GAP = 10;
const PART_GAP = 32;
const PASSAGE = 14;
const SWEEPS = 6;

const slotOf = (column: number, height: number): Slot => ({ column, y: 0, height, before: [], after: [] });
const mean = (values: number[]) => values.reduce((sum, value) => sum + value, 0) / values.length;

/** Gives each slot a column after those that feed it, ignoring the edges that close a cycle. */
function assignColumns(slots: Slot[], pairs: [Slot, Slot][]): void {
  const order: Slot[] = [];
  const seen = new Set<Slot>();
  const targets = (slot: Slot) => pairs.filter(([from]) => from === slot).map(([, to]) => to);
  const visit = (slot: Slot) => {
    if (seen.has(slot)) return;
    seen.add(slot);
    targets(slot).forEach(visit);
    order.unshift(slot);
  };
  slots.forEach(visit);
  const later = (slot: Slot) => targets(slot).filter((to) => order.indexOf(to) > order.indexOf(slot));
  for (const slot of order) for (const to of later(slot)) to.column = Math.max(to.column, slot.column + 1);
  for (const slot of order) {
    if (slot.column === 0 && later(slot).length) slot.column = Math.min(...later(slot).map((to) => to.column)) - 1;
  }
}

/** Moves a column's slots as near to their neighbours as they get without overlapping. */
function settle(column: Slot[], side: 'before' | 'after'): void {
  for (const slot of column) if (slot[side].length) slot.y = mean(slot[side].map(({ y }) => y));
  column.sort((a, b) => a.y - b.y);
  // Each slot wants to be shifted from its place in a tight stack. Slots that would collide share their mean shift.
  const runs: number[][] = [];
  let top = 0;
  for (const slot of column) {
    const stacked = top + slot.height / 2;
    const run = [slot.y - stacked];
    while (runs.length && mean(runs.at(-1) ?? []) > mean(run)) run.push(...(runs.pop() ?? []));
    runs.push(run);
    slot.y = stacked;
    top += slot.height + GAP;
  }
  const shifts = runs.flatMap((run) => run.map(() => mean(run)));
  column.forEach((slot, i) => (slot.y += shifts[i] ?? 0));
}

/** Places connected slots below `top`, and returns their bottom. */
function arrange(part: Slot[], top: number): number {
  const columns: Slot[][] = [];
  for (const slot of part) (columns[slot.column] ??= []).push(slot);
  for (let sweep = 0; sweep < SWEEPS; sweep++) {
    columns.forEach((column) => settle(column, 'before'));
    columns
      .slice()
      .reverse()
      .forEach((column) => settle(column, 'after'));
  }
  const shift = top - Math.min(...part.map(({ y, height }) => y - height / 2));
  for (const slot of part) slot.y += shift;
  return Math.max(...part.map(({ y, height }) => y + height / 2));
}

export function layOut<L extends Link>(boxes: { id: string; height: number }[], links: L[]): Layout<L> {
  const places = new Map(boxes.map(({ id, height }) => [id, slotOf(0, height)]));
  const ends = links.flatMap((link) => {
    const [from, to] = [places.get(link.from), places.get(link.to)];
    return from && to && from !== to ? [{ link, from, to }] : [];
  });
  assignColumns(
    [...places.values()],
    ends.map(({ from, to }) => [from, to]),
  );

  const routes = ends.map(({ link, from, to }) => {
    const [left, right] = from.column < to.column ? [from, to] : [to, from];
    const between = Array.from({ length: right.column - left.column - 1 }, (_, i) =>
      slotOf(left.column + 1 + i, PASSAGE),
    );
    const chain = [left, ...between, right];
    chain.reduce((previous, next) => {
      previous.after.push(next);
      next.before.push(previous);
      return next;
    });
    return { link, places: left === from ? chain : chain.reverse() };
  });

  const placed = new Set<Slot>();
  let height = 0;
  for (const start of places.values()) {
    if (placed.has(start)) continue;
    const part = new Set([start]);
    for (const slot of part) {
      placed.add(slot);
      for (const next of [...slot.after, ...slot.before]) part.add(next);
    }
    height = arrange([...part], height && height + PART_GAP);
  }
  return { places, routes, height, columns: Math.max(0, ...[...placed].map(({ column }) => column)) + 1 };
}
