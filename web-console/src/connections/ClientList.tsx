import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import type { Connection } from './api';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import './connections.css';
import { clientName } from './words';

/** A few connections, for a page that is about something else. */
export function ClientList({
  account,
  caption,
  rows,
}: {
  account: string;
  caption: string;
  rows: readonly Connection[];
}) {
  const columns = useMemo<Column<Connection>[]>(
    () => [
      {
        id: 'name',
        header: 'Client',
        cellClassName: 'break',
        cell: (row) => (
          <Link to="/accounts/$account/connections" params={{ account }} search={{ connection: row.id }}>
            {clientName(row)}
          </Link>
        ),
      },
      { id: 'user', header: 'User', cellClassName: 'mono break', cell: (row) => row.credential.user_name },
      { id: 'ip', header: 'Address', className: 'from-desk', cellClassName: 'mono', cell: (row) => row.ip },
      { id: 'since', header: 'Connected', className: 'num nowrap', cell: (row) => <Ago time={row.connected_at} /> },
    ],
    [account],
  );
  return <DataTable caption={caption} columns={columns} rows={rows} rowId={(row) => row.id} />;
}
