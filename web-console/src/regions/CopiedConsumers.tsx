import { useConsumers, useStreams } from '../api/queries';
import type { Stream } from '../api/types';
import { count } from '../lib/format';
import { streamTaking } from '../lib/stream-words';
import { ImpactTable } from '../ui/DangerDialog';
import { Note } from '../ui/states';

const MOST_SHOWN = 8;

/** The consumers that a promotion would resume, and what would stand in their way. */
export function CopiedConsumers({ mirror }: { mirror: Stream }): React.ReactElement {
  const copies = (useConsumers(mirror.account_id, mirror.name).data ?? []).filter(({ standby }) => standby);
  const streams = useStreams(mirror.account_id).data;
  const stranded = copies.filter(
    ({ dead_letter_subject: subject }) => subject && streams?.missing_regions && !streamTaking(subject, streams.data),
  );
  const rows = copies.slice(0, MOST_SHOWN).map((copy) => ({
    what: `Consumer ${copy.name}`,
    figure: `resumes after sequence ${count(copy.ack_floor.stream_seq)}`,
  }));
  if (copies.length > MOST_SHOWN) rows.push({ what: 'More consumers', figure: count(copies.length - MOST_SHOWN) });
  return (
    <>
      {rows.length ? <ImpactTable caption="Copied consumers" rows={rows} /> : null}
      <CopyFailures mirror={mirror} />
      {stranded.length ? (
        <Note tone="watch" title="A dead-letter stream cannot be reached.">
          Dead letters of {stranded.map(({ name }) => name).join(', ')} will wait as unacknowledged messages. Promote
          that stream’s mirror too, or give the consumers another dead-letter subject afterwards.
        </Note>
      ) : null}
    </>
  );
}

export function CopyFailures({ mirror }: { mirror: Stream }): React.ReactElement | null {
  if (!mirror.failover?.failed.length) return null;
  return (
    <Note tone="fault" title="Some consumers could not be copied.">
      {mirror.failover.failed.map(({ consumer, error }) => (
        <p key={consumer} className="break">
          <span className="mono">{consumer}</span>: {error}
        </p>
      ))}
    </Note>
  );
}
