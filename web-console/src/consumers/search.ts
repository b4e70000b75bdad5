export interface ConsumersSearch {
  q?: string;
  view?: 'needs_look' | 'held';
  /** As the API takes it; without it, trouble comes first. */
  sort?: string;
}
