import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';
import { type Session, useRemoveSession, useSessions } from './api';
import { Filters, useSearchField } from './parts';

const COLUMNS: Column<Session>[] = [
  { id: 'client', header: 'Client id', cellClassName: 'mqtt-text mono bold', cell: (row) => row.client_id },
  {
    id: 'state',
    header: 'State',
    cell: (row) => (
      <span className="two-lines">
        <StateMark state={row.connected ? 'steady' : 'stale'}>{row.connected ? 'Connected' : 'Offline'}</StateMark>
        {row.expires_at ? (
          <span className="tiny ink3">
            expires <Ago time={row.expires_at} />
          </span>
        ) : null}
      </span>
    ),
  },
  {
    id: 'subscriptions',
    header: 'Subscribed to',
    className: 'from-desk',
    cellClassName: 'mqtt-text',
    cell: (row) => <Filters filters={row.subscriptions.map(({ filter, qos }) => `${filter} (QoS ${qos})`)} />,
  },
  {
    id: 'unacknowledged',
    header: 'Unacknowledged',
    className: 'num from-desk',
    cell: (row) => count(row.unacknowledged_messages),
  },
];

export function SessionsTab({ account }: { account: string }) {
  const { search, field } = useSearchField('Exact client id');
  const sessions = useSessions(account, search);
  const remove = useRemoveSession(account);
  const denied = useDenied('consumers:write');
  const [removing, setRemoving] = useState<Session | null>(null);
  const actions: Column<Session> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (row) => (
      <Button
        size="compact"
        blocked={denied}
        aria-label={`Remove session ${row.client_id}`}
        onClick={() => setRemoving(row)}
      >
        Remove
      </Button>
    ),
  };
  const empty = search ? (
    <p className="ink2">No session has this client id.</p>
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
      <Listing query={sessions} what="sessions" columns={['Client id', 'State']} empty={empty}>
        {(rows) => (
          <>
            <DataTable caption="Sessions" columns={[...COLUMNS, actions]} rows={rows} rowId={(row) => row.client_id} />
            <MoreRows pages={sessions} />
          </>
        )}
      </Listing>
      {removing ? (
        <DangerDialog
          opened
          onClose={() => setRemoving(null)}
          act="Remove session"
          name={removing.client_id}
          impact={[
            { what: 'Subscriptions that end', figure: count(removing.subscriptions.length) },
            { what: 'Unacknowledged messages that it loses', figure: count(removing.unacknowledged_messages) },
          ]}
          consequence={`It loses its queued messages too, which has no undo. A connected client is disconnected, and can connect again with a new session.${removing.has_will ? ' Its will is published.' : ''}`}
          onConfirm={async () => {
            await remove.mutateAsync(removing.client_id);
            noteDone(`Session ${removing.client_id} removed.`);
          }}
        />
      ) : null}
    </>
  );
}
