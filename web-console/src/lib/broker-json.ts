import type { ConsumerCreate, StreamCreate } from '../api/types';
import { parseDuration } from './duration';
import { namesOf } from '../api/field';
import { CONSUMER_FIELDS, STREAM_FIELDS } from '../api/fields.gen';

const FIELDS = [...STREAM_FIELDS, ...CONSUMER_FIELDS];
const SPANS = new Set(namesOf(FIELDS, 'duration', 'durations'));
const NUMBERS = new Set(namesOf(FIELDS, 'sequence'));

/** The API writes durations and sequences as text; the broker counts nanoseconds and has numbers. */
function toBroker(value: unknown, field = ''): unknown {
  if (Array.isArray(value)) return value.map((entry) => toBroker(entry, field));
  if (typeof value === 'object' && value !== null) {
    if (field === 'metadata') return value;
    return Object.fromEntries(Object.entries(value).map(([key, entry]) => [key, toBroker(entry, key)]));
  }
  if (typeof value === 'string' && SPANS.has(field)) return nanos(value);
  if (typeof value === 'string' && NUMBERS.has(field)) return BigInt(value);
  return value;
}

function nanos(text: string): number {
  return Math.round((parseDuration(text) ?? 0) * 1e6);
}

/** The API has fields for what the broker reads from a stream's metadata. */
export function archiveMetadata(config: StreamCreate): Record<string, string> {
  return {
    ...(config.archive_after ? { 'penstock.archive_after': config.archive_after } : {}),
    ...(config.local_bytes ? { 'penstock.local_bytes': String(config.local_bytes) } : {}),
  };
}

export function streamToBroker(config: StreamCreate): object {
  // Only the API knows these fields, and the broker refuses fields that it does not know.
  return toBroker({
    ...config,
    deletion_protection: undefined,
    archive_after: undefined,
    local_bytes: undefined,
  }) as object;
}

/** The API has fields for what the broker reads from a consumer's metadata. */
export function consumerMetadata(config: ConsumerCreate): Record<string, string> | undefined {
  const metadata = {
    ...config.metadata,
    ...(config.dead_letter_subject ? { 'penstock.dead_letter_subject': config.dead_letter_subject } : {}),
    ...(config.key_token ? { 'penstock.key_token': String(config.key_token) } : {}),
    ...(config.key_limit ? { 'penstock.key_limit': String(config.key_limit) } : {}),
    ...(config.rate ? { 'penstock.rate': config.rate } : {}),
    ...(config.hold ? { 'penstock.hold': config.hold } : {}),
    ...(config.nak_delay?.length ? { 'penstock.nak_delay': config.nak_delay.join(' ') } : {}),
  };
  return Object.keys(metadata).length ? metadata : undefined;
}

export function consumerToBroker(config: ConsumerCreate): object {
  const made = toBroker({
    ...config,
    metadata: consumerMetadata(config),
    dead_letter_subject: undefined,
    key_token: undefined,
    key_limit: undefined,
    rate: undefined,
    hold: undefined,
    nak_delay: undefined,
  }) as Record<string, unknown>;
  return config.inactive_threshold ? made : { ...made, durable_name: config.name };
}

/** JSON in which a sequence keeps all of its 20 digits. */
export function brokerJson(value: unknown): string {
  if (typeof value === 'bigint') return value.toString();
  if (Array.isArray(value)) return `[${value.map(brokerJson).join(',')}]`;
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, entry]) => entry !== undefined);
  return `{${fields.map(([name, entry]) => `${JSON.stringify(name)}:${brokerJson(entry)}`).join(',')}}`;
}
