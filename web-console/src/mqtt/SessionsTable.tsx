import { useState } from 'react';
import { DeviceLink } from '../connections/DeviceLink';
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
import { type Session, useRemoveSession, type useSessions } from './api';
import { queuedCount } from './backlog';
import { Filters } from './parts';

const COLUMNS: Column<Session>[] = [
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
  { id: 'queued', header: 'Queued', className: 'num', cell: (row) => queuedCount([row]) },
  {
    id: 'unacknowledged',
    header: 'Unacknowledged',
    className: 'num from-desk',
    cell: (row) => count(row.unacknowledged_messages),
  },
];

function consequence({ subscriptions, has_will: hasWill }: Session): string {
  return [
    'This cannot be undone. A connected client is disconnected, and can connect again with a new session.',
    subscriptions.some(({ filter }) => filter.startsWith('$share/')) &&
      'A shared subscription without other members loses its messages too.',
    hasWill && 'Its will is published.',
  ]
    .filter(Boolean)
    .join(' ');
}

interface Props {
  account: string;
  sessions: ReturnType<typeof useSessions>;
  empty: React.ReactNode;
  withDevice?: boolean;
}

export function SessionsTable({ account, sessions, empty, withDevice }: Props) {
  const remove = useRemoveSession(account);
  const denied = useDenied('consumers:write');
  const [chosen, setRemoving] = useState<Session | null>(null);
  const removing = sessions.data?.find((row) => row.client_id === chosen?.client_id) ?? chosen;
  const client: Column<Session> = {
    id: 'client',
    header: 'Client ID',
    cellClassName: 'mqtt-text',
    cell: (row) => (
      <>
        <div className="mono bold">{row.client_id}</div>
        {withDevice && row.device_id ? (
          <div className="tiny ink3">
            Device <DeviceLink id={row.device_id}>{row.device_name}</DeviceLink>
          </div>
        ) : null}
      </>
    ),
  };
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
  return (
    <>
      <Listing query={sessions} what="sessions" columns={['Client ID', 'State']} empty={empty}>
        {(rows) => (
          <>
            <DataTable
              caption="Sessions"
              columns={[client, ...COLUMNS, actions]}
              rows={rows}
              rowId={(row) => row.client_id}
            />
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
            { what: 'Subscriptions removed', figure: count(removing.subscriptions.length) },
            { what: 'Queued messages lost', figure: queuedCount([removing]) },
            { what: 'Unacknowledged messages lost', figure: count(removing.unacknowledged_messages) },
          ]}
          consequence={consequence(removing)}
          onConfirm={async () => {
            await remove.mutateAsync(removing.client_id);
            noteDone(`Session ${removing.client_id} removed.`);
          }}
        />
      ) : null}
    </>
  );
}
