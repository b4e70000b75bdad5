import type { Attribute } from './attributes';

export const EDGE_SITE: readonly Attribute[] = [
  { name: 'account', field: 'account_id', type: 'reference', required: true },
  { name: 'name', type: 'text', required: true },
  { name: 'domain', type: 'text', required: true },
  { name: 'region', type: 'text' },
  {
    name: 'edge_streams',
    type: 'objects',
    attributes: [
      { name: 'name', type: 'text', required: true },
      { name: 'subjects', type: 'list', required: true },
    ],
  },
];
