import { Empty } from '../ui/states';
import { useSessions } from './api';
import { useSearchField } from './parts';
import { SessionsTable } from './SessionsTable';

export function SessionsTab({ account }: { account: string }) {
  const { search, field } = useSearchField('Search', 'Client ID');
  const sessions = useSessions(account, search ? { 'filter[text]': search } : {});
  const empty = search ? (
    <p className="ink2">No client id contains this text.</p>
  ) : (
    <Empty title="No session yet">
      <p className="ink2">
        Each connected client has a session. A persistent one stays while its client is offline, and queues its QoS 1
        and 2 messages.
      </p>
    </Empty>
  );
  return (
    <>
      {search || sessions.data?.length !== 0 ? field : null}
      <SessionsTable account={account} sessions={sessions} empty={empty} withDevice />
    </>
  );
}
