import type { Shot } from './shot';

export const HELP: readonly Shot[] = [
  { name: 'help', path: '/help/guide' },
  { name: 'help-page', path: '/help/guide/messages' },
  { name: 'help-terraform', path: '/help/terraform' },
  { name: 'help-api-tasks', path: '/help/api' },
  { name: 'help-api', path: '/help/api?topic=streams' },
  { name: 'prices', path: '/prices' },
];
