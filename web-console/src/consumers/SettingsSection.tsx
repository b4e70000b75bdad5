import type { Consumer } from '../api/types';
import { configValue } from '../lib/config-words';
import { exactTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Section } from '../ui/Page';

const SETTINGS: [keyof Consumer, string][] = [
  ['deliver_policy', 'Deliver'],
  ['opt_start_seq', 'Start sequence'],
  ['ack_policy', 'Ack policy'],
  ['ack_wait', 'Ack wait'],
  ['backoff', 'Backoff'],
  ['hold', 'Hold'],
  ['nak_delay', 'Nak delays'],
  ['max_deliver', 'Maximum deliveries'],
  ['dead_letter_subject', 'Dead-letter subject'],
  ['max_ack_pending', 'Maximum pending acks'],
  ['key_token', 'Key token'],
  ['key_limit', 'Messages of a key at a time'],
  ['rate', 'Delivery rate'],
  ['priority_policy', 'Priority'],
  ['priority_groups', 'Priority groups'],
  ['priority_timeout', 'Priority timeout'],
  ['max_waiting', 'Maximum waiting pulls'],
  ['max_batch', 'Maximum batch'],
  ['max_expires', 'Maximum pull wait'],
  ['replay_policy', 'Replay'],
  ['headers_only', 'Headers only'],
  ['inactive_threshold', 'Inactive threshold'],
  ['deliver_subject', 'Delivers to'],
  ['deliver_group', 'Queue group'],
  ['idle_heartbeat', 'Heartbeat'],
];

export function SettingsSection({ consumer }: { consumer: Consumer }) {
  const { zone } = usePrefs();
  return (
    <Section title="Settings">
      <dl className="pairs">
        {SETTINGS.filter(
          ([field]) => consumer[field] !== undefined && consumer[field] !== null && consumer[field] !== '',
        ).map(([field, label]) => (
          <div key={label} style={{ display: 'contents' }}>
            <dt>{label}</dt>
            <dd>{configValue(String(field), consumer[field])}</dd>
          </div>
        ))}
        <dt>Created</dt>
        <dd>{exactTime(consumer.created_at, zone)}</dd>
      </dl>
    </Section>
  );
}
