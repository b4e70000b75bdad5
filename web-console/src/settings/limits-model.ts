import type { Account, AccountPatch } from '../api/types';
import { jetStream } from '../lib/account-words';
import { room, type Room, roomOf } from '../lib/capacity';
import { readCount } from '../lib/typed/count';
import { problemOf, type Reading, valueOf } from '../lib/typed/reading';
import { readSize, sizeField, type SizeUnit } from '../lib/typed/size';

export type LimitField =
  | 'connections'
  | 'subscriptions'
  | 'payload_bytes'
  | 'imports'
  | 'exports'
  | 'archive_bytes'
  | 'js.storage_bytes'
  | 'js.memory_bytes'
  | 'js.streams'
  | 'js.consumers'
  | 'js.max_ack_pending'
  | 'js.storage_max_stream_bytes'
  | 'js.memory_max_stream_bytes';

export interface LimitRow {
  field: LimitField;
  name: string;
  effect: string;
  size: boolean;
}

export const LIMITS: readonly LimitRow[] = [
  { field: 'connections', name: 'Connections', effect: 'New clients are refused.', size: false },
  { field: 'subscriptions', name: 'Subscriptions', effect: 'New subscriptions are refused.', size: false },
  { field: 'payload_bytes', name: 'Maximum message size', effect: 'Larger messages are refused.', size: true },
  { field: 'js.storage_bytes', name: 'File storage', effect: 'Publishing to file streams is refused.', size: true },
  { field: 'js.memory_bytes', name: 'Memory storage', effect: 'Publishing to memory streams is refused.', size: true },
  { field: 'archive_bytes', name: 'Archive', effect: 'Messages stay on disk; publishing may be refused.', size: true },
  { field: 'js.streams', name: 'Streams', effect: 'New streams and buckets are refused. Deleted ones count while they can be restored.', size: false },
  { field: 'js.consumers', name: 'Consumers', effect: 'New consumers are refused.', size: false },
  { field: 'js.max_ack_pending', name: 'Unacknowledged per consumer', effect: 'Delivery waits for acks.', size: false },
  { field: 'js.storage_max_stream_bytes', name: 'Maximum file stream size', effect: 'Larger streams are refused.', size: true },
  { field: 'js.memory_max_stream_bytes', name: 'Maximum memory stream size', effect: 'Larger streams are refused.', size: true },
  { field: 'exports', name: 'Exports', effect: 'New exports are refused.', size: false },
  { field: 'imports', name: 'Imports', effect: 'New imports are refused.', size: false },
];

/** The broker takes 0 of these as no limit; of the others it means none of the thing. */
const ZERO_IS_NONE: readonly LimitField[] = ['js.streams', 'js.consumers'];

export function limitOf(account: Account, field: LimitField): number {
  const [group, name] = field.split('.');
  const value = Number(name ? jetStream(account)[name as 'streams'] : (account.limits[group as 'archive_bytes'] ?? 0));
  return value === 0 && ZERO_IS_NONE.includes(field) ? -1 : value;
}

/** Null where the broker counts nothing for the limit, or cannot be asked. */
export function roomUnder(account: Account, field: LimitField): Room | null {
  if (field === 'js.storage_bytes') return roomOf(account, 'storage');
  if (field === 'js.memory_bytes') return roomOf(account, 'memory');
  const { usage } = account;
  const counted: Partial<Record<LimitField, number | null | undefined>> = {
    connections: usage?.connections,
    archive_bytes: usage?.archive_bytes,
    'js.streams': usage?.streams,
    'js.consumers': usage?.consumers,
  };
  const used = counted[field] ?? null;
  return used === null ? null : room(used, limitOf(account, field));
}

/** A limit as typed; empty is no limit. */
export interface LimitForm {
  text: string;
  unit: SizeUnit;
}

export function toLimitForm(value: number, size: boolean): LimitForm {
  if (size) return sizeField(value, 'MiB');
  return { text: value < 0 || !Number.isSafeInteger(value) ? '' : String(value), unit: 'B' };
}

function readLimit(form: LimitForm, size: boolean): Reading<number> {
  return size ? readSize(form.text, form.unit) : readCount(form.text);
}

export function limitProblem(form: LimitForm, { field, size }: Pick<LimitRow, 'field' | 'size'>): string | null {
  const reading = readLimit(form, size);
  if (valueOf(reading) === 0 && ZERO_IS_NONE.includes(field)) return '0 means no limit to the broker; leave it empty for that.';
  return problemOf(reading) ?? null;
}

/** The patch of the limits that differ. */
export function limitsPatch(account: Account, forms: Record<LimitField, LimitForm>): AccountPatch {
  const limits: Record<string, unknown> = {};
  const js: Record<string, unknown> = {};
  for (const row of LIMITS) {
    const limit = (form: LimitForm) => valueOf(readLimit(form, row.size)) ?? -1;
    const next = limit(forms[row.field]);
    if (next === limit(toLimitForm(limitOf(account, row.field), row.size))) continue;
    const [group, name] = row.field.split('.');
    if (name) js[name] = next;
    else limits[group as string] = next;
  }
  if (Object.keys(js).length) limits.jetstream = js;
  return Object.keys(limits).length ? { limits } : {};
}
