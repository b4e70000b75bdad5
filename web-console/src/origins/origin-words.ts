import type { SourceStatus, StreamSource, StreamStatus } from '../api/types';
import { elapsedShort, parseDuration } from '../lib/duration';
import { big, plural } from '../lib/format';
import type { Finding } from '../lib/stream-words';

const STATES: Record<SourceStatus['state'], Finding> = {
  stalled: { state: 'fault', word: 'Stalled' },
  connecting: { state: 'work', word: 'Connecting' },
  catching_up: { state: 'work', word: 'Catching up' },
  current: { state: 'steady', word: 'Caught up' },
};

export const originFinding = (origin: SourceStatus): Finding => STATES[origin.state];

/** The mirror's origin or the sources, worst first. */
export function originsOf(status: StreamStatus | null | undefined): SourceStatus[] {
  const order = Object.keys(STATES);
  return [...(status?.mirror ? [status.mirror] : []), ...(status?.sources ?? [])].sort(
    (a, b) => order.indexOf(a.state) - order.indexOf(b.state) || Number(big(b.lag) - big(a.lag)),
  );
}

/** "1,204 messages, 4 min". Without contact the broker cannot know how many messages the origin has. */
export function lagWords({ state, lag, lag_time }: SourceStatus): string {
  const time = parseDuration(lag_time) ? elapsedShort(lag_time) : null;
  if (lag === '0' && (state === 'stalled' || state === 'connecting')) return time ? `unknown for ${time}` : 'unknown';
  return lag === '0' ? 'nothing' : [plural(big(lag), 'message'), time].filter(Boolean).join(', ');
}

/** The subjects that are taken from an origin; none stands for all. A status has no transforms, so they come from the settings. */
export function filtersFrom(origin: SourceStatus, configured: readonly StreamSource[]): string[] {
  if (origin.filter_subject) return [origin.filter_subject];
  const same = configured.filter(
    ({ name, external }) => name === origin.name && external?.api === origin.external?.api,
  );
  return same.flatMap((source) => source.subject_transforms ?? []).map(({ src }) => src);
}

const STALLS: Record<string, string> = {
  origin_missing: 'The origin does not exist. Create it, or check its name.',
  origin_unreachable: 'The origin does not answer. If it is in another account, check that it is still shared.',
  origin_refused: 'The origin refuses to deliver. Check its limit of consumers and the filter.',
  origin_recreated: 'The origin was deleted and made again. Promote this mirror to keep it, and make a new one.',
  flow_control_unanswered: 'The origin does not get the answers to its flow control. Check the import of $JS.FC.>.',
  stream_full: 'This stream is full and refuses new messages. Raise its limits.',
  account_limit: 'The account’s storage or memory is used up. Raise its limit or free some.',
  storage_full: 'The service has no room. Copying goes on once it has.',
  sealed: 'This stream is sealed and takes nothing more.',
  suspended: 'This stream is deleted. Copying goes on when it is restored.',
  message_refused: 'This stream refuses the next message. Check its largest message size.',
};

/** Why an origin is not copied, and what to do. */
export function stallWords({ stall_reason: reason }: SourceStatus): string | null {
  return reason ? (STALLS[reason] ?? reason.replaceAll('_', ' ')) : null;
}
