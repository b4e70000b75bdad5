import type { Shot } from './shot';

export const HELP: readonly Shot[] = [
  { name: 'help', path: '/help/guide' },
  { name: 'help-page', path: '/help/guide/messages' },
  { name: 'help-api', path: '/help/api?topic=streams' },
  { name: 'prices', path: '/prices' },
];
