import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import type { ConnectionEvent } from './api';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { StateMark } from '../ui/StateMark';
import './connections.css';
import { UserName } from './DeviceLink';
import { clientName, EVENT_TYPES, LOGINS, reasonText, refusedSubject } from './words';

function Reason({ account, event }: { account: string; event: ConnectionEvent }) {
  const { state, word } = EVENT_TYPES[event.type];
  const question = refusedSubject(event);
  const user = event.credential.user_id;
  return (
    <span className="two-lines">
      <StateMark state={state}>{word}</StateMark>
      {event.topic ? <span className="mono break">{event.topic}</span> : null}
      <span className="small ink2">
        {reasonText(event)}{' '}
        {question && user ? (
          <Link to="/accounts/$account/connections" params={{ account }} search={{ tab: 'check', user, ...question }}>
            Which rule?
          </Link>
        ) : null}
      </span>
    </span>
  );
}

interface Props {
  account: string;
  events: readonly ConnectionEvent[];
  caption: string;
  /** Leaves out the address, the node and the count, for a narrow place. */
  brief?: boolean;
}

export function EventsTable({ account, events, caption, brief }: Props) {
  const columns = useMemo<Column<ConnectionEvent>[]>(() => {
    const more: Column<ConnectionEvent>[] = [
      { id: 'ip', header: 'Address', className: 'from-desk', cellClassName: 'mono', cell: (row) => row.ip },
      { id: 'node', header: 'Node', className: 'from-wide', cellClassName: 'mono', cell: (row) => row.node },
      { id: 'count', header: 'Count', className: 'num from-desk', cell: (row) => count(row.count) },
    ];
    return [
      {
        id: 'reason',
        header: 'What happened',
        cellClassName: 'event-reason',
        cell: (row) => <Reason account={account} event={row} />,
      },
      {
        id: 'user',
        header: 'User and client',
        cellClassName: 'client-cell',
        cell: (row) => (
          <span className="two-lines">
            <span className="cut">
              <UserName credential={row.credential} login={row.login} />
            </span>
            <span className="tiny ink3 cut">
              {clientName(row)}
              {row.login === 'credential' ? '' : `, ${LOGINS[row.login].toLowerCase()}`}
            </span>
          </span>
        ),
      },
      ...(brief ? [] : more),
      { id: 'time', header: 'Last seen', className: 'num nowrap', cell: (row) => <Ago time={row.last_at} /> },
    ];
  }, [account, brief]);
  return <DataTable caption={caption} columns={columns} rows={events} rowId={(row) => row.id} />;
}
