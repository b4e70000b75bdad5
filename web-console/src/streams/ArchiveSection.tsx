import { Link } from '@tanstack/react-router';
import { useAccount } from '../api/queries';
import type { Stream } from '../api/types';
import { parseDuration } from '../lib/duration';
import { bytes } from '../lib/format';
import { archivedWords } from '../lib/stream-words';
import { Section } from '../ui/Page';
import { Note } from '../ui/states';

const ruleOf = (stream: Stream) =>
  archivedWords(parseDuration(stream.archive_after ?? '0s'), stream.local_bytes ?? null);

/** Why archiving has stopped, if it has. */
export function ArchiveNote({ stream }: { stream: Stream }) {
  const account = useAccount(stream.account_id).data;
  const limit = account?.limits.archive_bytes ?? -1;
  const full = ruleOf(stream) !== '' && limit >= 0 && (account?.usage?.archive_bytes ?? 0) >= limit;
  const waiting = stream.state.bytes - (stream.state.archived_bytes ?? 0);
  return full ? (
    <Note tone="fault" title="The account's archive is full.">
      Messages stay on disk, and publishers are refused when there is no more room.{' '}
      <Link to="/accounts/$account/settings" params={{ account: stream.account_id }} search={{ edit: 'limits' }}>
        Change limits
      </Link>
    </Note>
  ) : stream.local_bytes && waiting >= 2 * stream.local_bytes ? (
    <Note tone="watch" title="The archive is behind.">
      {bytes(waiting)} are not archived yet. Publishers may be slowed or refused until it catches up.
    </Note>
  ) : null;
}

/** How much of a stream is on disk and how much in object storage. */
export function ArchiveSection({ stream }: { stream: Stream }) {
  const { local_bytes: local = 0, archived_bytes: archived = 0 } = stream.state;
  const rule = ruleOf(stream);
  return (
    <Section title="Archive" aside={rule ? `messages ${rule}` : 'turned off; archived messages stay readable'}>
      <dl className="pairs">
        <dt>On disk</dt>
        <dd>
          {bytes(local)}{' '}
          <span className="ink3">
            {stream.num_replicas > 1 ? `on each of ${stream.num_replicas} replicas, ` : ''}with the archive's index
          </span>
        </dd>
        <dt>Archived</dt>
        <dd>
          {bytes(archived)} <span className="ink3">in object storage</span>
        </dd>
      </dl>
    </Section>
  );
}
