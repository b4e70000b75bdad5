/** How each kind of line is drawn, in a chart and in its legend. */
export const STROKES = {
  filled: { stroke: 'var(--water)' },
  dashed: { stroke: 'var(--ink)', strokeDasharray: '4 3' },
  warning: { stroke: 'var(--fault)', strokeDasharray: '8 2 2 2' },
  limit: { stroke: 'var(--watch)', strokeDasharray: '2 3' },
} as const;
