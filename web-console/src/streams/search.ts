export const VIEWS = ['needs_look', 'workqueue', 'idle', 'buckets'] as const;

export interface StreamsSearch {
  q?: string;
  view?: (typeof VIEWS)[number];
  /** As the API takes it; without it, trouble comes first. */
  sort?: string;
}
