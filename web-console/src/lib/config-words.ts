import { durationShort } from './duration';
import { bytes, count } from './format';
import { namesOf } from '../api/field';
import { CONSUMER_FIELDS, KV_BUCKET_FIELDS, STREAM_FIELDS } from '../api/fields.gen';

const FIELDS = [...STREAM_FIELDS, ...CONSUMER_FIELDS, ...KV_BUCKET_FIELDS];
const SIZES = new Set(namesOf(FIELDS, 'size'));
const SPANS = new Set(namesOf(FIELDS, 'duration'));
const COUNTS = new Set(namesOf(FIELDS, 'number'));

/** A configuration value in words: -1 and "0s" are no limit, sizes have units. */
export function configValue(field: string, value: unknown): string {
  if (value === null || value === undefined || value === '') return 'not set';
  if (SIZES.has(field)) return Number(value) < 0 ? 'no limit' : bytes(Number(value));
  if (SPANS.has(field)) return value === '0s' || value === '0' ? 'no limit' : durationShort(String(value));
  if (COUNTS.has(field)) return Number(value) < 0 ? 'no limit' : count(Number(value));
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  if (Array.isArray(value)) return value.map((entry) => (typeof entry === 'string' ? entry : JSON.stringify(entry))).join(', ') || 'none';
  if (typeof value === 'object') {
    const entries = Object.entries(value);
    if (entries.length === 0) return 'none';
    return entries.map(([key, entry]) => `${key}: ${typeof entry === 'string' ? entry : JSON.stringify(entry)}`).join(', ');
  }
  return String(value);
}
