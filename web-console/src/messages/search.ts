export const TABS = [
  'consumers',
  'relations',
  'metrics',
  'subjects',
  'schemas',
  'schedules',
  'counters',
  'sharing',
  'snapshots',
  'config',
  'history',
] as const;
export const STARTS = ['live', 'first', 'sequence', 'time', 'subjects'] as const;

export interface MessageFilters {
  subject?: string;
  /** A text to look for, or with `cel` an expression. */
  q?: string;
  cel?: true;
}

export interface StreamSearch extends MessageFilters {
  tab?: (typeof TABS)[number];
  from?: (typeof STARTS)[number];
  seq?: string;
  time?: string;
  /** The sequence of the message in the viewer. */
  message?: string;
}
