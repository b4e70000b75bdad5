import type { Attribute } from './attributes';

export const MQTT_DEVICE: readonly Attribute[] = [
  { name: 'account', field: 'account_id', type: 'reference', required: true },
  { name: 'name', type: 'text', required: true },
  { name: 'publish', type: 'list' },
  { name: 'subscribe', type: 'list' },
];

export const MQTT_SETTINGS: readonly Attribute[] = [
  { name: 'account', field: 'account_id', type: 'reference', required: true },
  { name: 'queue_max_bytes', type: 'size', when: (status) => !status.queue_size_is_default },
  { name: 'queue_discard', type: 'text', default: 'old' },
];
