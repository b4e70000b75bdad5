import { useConsumers, useStreams } from '../api/queries';
import type { Consumer, Stream } from '../api/types';
import { count } from '../lib/format';
import { streamTaking } from '../lib/stream-words';
import { type Column, DataTable } from '../ui/DataTable';
import { Note } from '../ui/states';

const MOST_SHOWN = 8;
const COLUMNS: Column<Consumer>[] = [
  { id: 'name', header: 'Consumer', cellClassName: 'mono break', cell: ({ name }) => name },
  { id: 'floor', header: 'Resumes after sequence', className: 'num', cell: (copy) => count(copy.ack_floor.stream_seq) },
];

/** The consumers that a promotion would resume, and what would stand in their way. */
export function CopiedConsumers({ mirror }: { mirror: Stream }): React.ReactElement {
  const copies = (useConsumers(mirror.account_id, mirror.name).data ?? []).filter(({ standby }) => standby);
  const streams = useStreams(mirror.account_id).data;
  const stranded = copies.filter(
    ({ dead_letter_subject: subject }) => subject && streams?.missing_regions && !streamTaking(subject, streams.data),
  );
  const workers = copies.filter(({ name }) => !name.startsWith('connector-conn_'));
  return (
    <>
      {workers.length ? (
        <DataTable
          caption="Copied consumers"
          columns={COLUMNS}
          rows={workers.slice(0, MOST_SHOWN)}
          rowId={({ name }) => name}
        />
      ) : null}
      {workers.length > MOST_SHOWN ? <p className="small ink3">and {count(workers.length - MOST_SHOWN)} more</p> : null}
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
