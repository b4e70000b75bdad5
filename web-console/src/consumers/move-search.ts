const MOVES = ['hour', 'time', 'start', 'end', 'seq'] as const;

export type Move = (typeof MOVES)[number];

/** `?move=` opens the dialog that replays or skips, with that choice made. */
export function moveSearch(search: Record<string, unknown>): { move?: Move } {
  return { move: MOVES.find((move) => move === search.move) };
}
