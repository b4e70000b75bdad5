import { type Attribute, duration, flag, list, needed, number, reference, text } from './attributes';

export const NOTIFICATION_CHANNEL: readonly Attribute[] = [
  reference('organization', 'organization_id'),
  needed('name'),
  needed('type'),
  text('email'),
  text('url'),
  flag('enabled', true),
];

export const ALERT_RULE: readonly Attribute[] = [
  reference('account', 'account_id'),
  needed('name'),
  list('findings'),
  text('metric'),
  text('stream'),
  text('consumer'),
  text('operator', { default: 'above' }),
  number('threshold'),
  number('threshold_percent'),
  duration('duration', '0s'),
  list('channels', { field: 'channel_ids' }),
  flag('enabled', true),
];
