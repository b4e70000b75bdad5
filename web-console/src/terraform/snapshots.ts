import type { Attribute } from './attributes';

export const SNAPSHOT_SCHEDULE: readonly Attribute[] = [
  { name: 'account', field: 'account_id', type: 'reference', required: true },
  {
    name: 'stream',
    type: 'reference',
    required: true,
    key: (object) => `stream ${object.account_id}/${object.stream}`,
  },
  { name: 'every', type: 'duration', required: true },
  { name: 'start_at', type: 'time' },
  { name: 'keep', type: 'number', required: true },
  { name: 'include_consumers', type: 'flag', required: true },
];
