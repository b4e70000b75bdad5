import { type Attribute, duration, flag, list, needed, number, object, reference, size, text } from './attributes';

export const CONNECTOR: readonly Attribute[] = [
  reference('account', 'account_id'),
  needed('name'),
  needed('type'),
  { ...reference('stream', 'stream'), key: (raw) => `stream ${raw.account_id}/${raw.stream}` },
  text('start', { default: 'all' }),
  text('on_error', { default: 'stall' }),
  text('dead_letter_subject'),
  text('subject_prefix'),
  list('filter_subjects'),
  flag('paused'),
  object('tls', [flag('enabled', true), text('ca'), text('certificate')]),
  object('kafka', [
    list('bootstrap_servers'),
    needed('topic'),
    text('sasl_mechanism'),
    text('username'),
    text('key', { default: 'subject' }),
    text('guarantee', { default: 'exactly_once' }),
    size('max_request_bytes'),
  ]),
  object('rabbitmq', [
    list('hosts'),
    text('vhost', { default: '/' }),
    text('username'),
    text('queue'),
    text('exchange'),
    text('routing_key'),
    flag('deduplicate'),
  ]),
  object('webhook', [
    number('concurrency', 1),
    text('content_type'),
    number('max_attempts', 10),
    list('retry_delays', { when: (webhook) => String(webhook.retry_delays) !== '10s,1m,5m' }),
    duration('timeout', '10s'),
  ]),
];

/** Returns a comment line that names the write-only attributes whose values the API does not return. */
export function secretsComment(connector: Record<string, unknown>): string {
  const secrets = new Set([...(connector.webhook ? ['url'] : []), ...((connector.secrets_set ?? []) as string[])]);
  const names = [...secrets].map((name) => `${name}_wo`).join(', ');
  return names && `# To create this connector or change its destination, add ${names}.\n`;
}
