import { Link } from '@tanstack/react-router';
import { type Connection, type ConnectionQuery, useConnections } from './api';
import { bytes, count, shortCount } from '../lib/format';
import { subjectProblem } from '../lib/subject';
import type { ConnectionsSearch } from './search';
import { Ago } from '../ui/Ago';
import { Button, ButtonLink } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Empty } from '../ui/states';
import { UserName } from './DeviceLink';
import { AddressField, MissingNodes, useAddress, UserField } from './parts';
import { clientName, KINDS, LOGINS, roundTrip, software } from './words';

const NEWEST = '-connected_at';

const figure = (id: string, header: string, from: string, cell: Column<Connection>['cell']): Column<Connection> => ({
  id,
  header,
  className: `num nowrap ${from}`,
  sortFirst: 'desc',
  cell,
});

const COLUMNS: Column<Connection>[] = [
  {
    id: 'name',
    header: 'Client',
    cellClassName: 'client-cell',
    sortFirst: 'asc',
    cell: (row) => (
      <span className="two-lines">
        <Link
          className="resource cut"
          from="/accounts/$account/connections"
          search={(now) => ({ ...now, connection: row.id })}
          resetScroll={false}
        >
          {clientName(row)}
        </Link>
        <span className="tiny ink3 cut">
          {software(row)}
          {row.kind === 'client' ? '' : `, ${KINDS[row.kind]}`}
        </span>
      </span>
    ),
  },
  {
    id: 'user',
    header: 'User',
    cellClassName: 'break',
    sortFirst: 'asc',
    cell: (row) => (
      <span className="two-lines">
        <UserName credential={row.credential} login={row.login} />
        {row.login === 'credential' ? null : <span className="tiny ink3">{LOGINS[row.login]}</span>}
      </span>
    ),
  },
  { id: 'ip', header: 'Address', className: 'from-desk', cellClassName: 'mono', cell: (row) => row.ip },
  { id: 'node', header: 'Node', className: 'from-wide', cellClassName: 'mono', cell: (row) => row.node },
  figure('connected_at', 'Connected', 'from-desk', (row) => <Ago time={row.connected_at} />),
  figure('rtt', 'Round trip', 'from-wide', (row) => roundTrip(row.rtt)),
  figure('subscriptions', 'Subscriptions', '', (row) => count(row.subscriptions)),
  figure('in_messages', 'Published', 'from-desk', (row) => shortCount(row.in_messages)),
  figure('out_messages', 'Received', 'from-desk', (row) => shortCount(row.out_messages)),
  figure('pending_bytes', 'Pending bytes', 'from-wide', (row) => bytes(row.pending_bytes)),
];

function filtersOf({ q, user, kind, login, subject, consumer }: ConnectionsSearch): ConnectionQuery {
  return {
    ...(q ? { 'filter[text]': q } : {}),
    ...(user ? { 'filter[user]': user } : {}),
    ...(kind && kind in KINDS ? { 'filter[kind]': kind as Connection['kind'] } : {}),
    ...(login && login in LOGINS ? { 'filter[login]': login as Connection['login'] } : {}),
    ...(subject && !subjectProblem(subject) ? { 'filter[subject]': subject } : {}),
    ...(consumer ? { 'filter[consumer]': consumer } : {}),
  };
}

export function ConnectedTab() {
  const { account, search, change, show } = useAddress();
  const filters = filtersOf(search);
  const sort = search.sort ?? NEWEST;
  const pages = useConnections(account, {
    ...filters,
    ...(search.sort ? { sort: sort as NonNullable<ConnectionQuery['sort']> } : {}),
  });
  const empty = Object.keys(filters).length ? (
    <Empty title="No connection matches" drawing={false}>
      <Button look="primary" onClick={() => show({})}>
        Clear filters
      </Button>
    </Empty>
  ) : (
    <Empty title="Nobody is connected">
      <p className="ink2">If a client tries and fails, the reason is under Disconnects and refusals.</p>
      <ButtonLink look="primary" to="/accounts/$account/connect" params={{ account }}>
        Show code to connect
      </ButtonLink>
    </Empty>
  );
  return (
    <>
      <Filters />
      <MissingNodes missing={pages.missing} />
      <Listing query={pages} what="connections" columns={['Client', 'User', 'Subscriptions']} empty={empty}>
        {(rows) => (
          <>
            <DataTable
              caption="Connections"
              columns={COLUMNS}
              rows={rows}
              rowId={(row) => row.id}
              sort={{ id: sort.replace(/^-/, ''), desc: sort.startsWith('-') }}
              onSort={({ id, desc }) => change({ sort: `${desc ? '-' : ''}${id}` })}
              onOpen={(row) => change({ connection: row.id }, false)}
              className={pages.isPlaceholderData ? 'stale-values' : undefined}
            />
            <MoreRows pages={pages}>
              <span className="to-end">{count(pages.total ?? 0)} in total</span>
            </MoreRows>
          </>
        )}
      </Listing>
    </>
  );
}

function Filters() {
  const { search, change } = useAddress();
  return (
    <div className="toolbar with-fields connection-filters">
      <AddressField label="Search" placeholder="Name, user, address" value={search.q} onChange={(q) => change({ q })} />
      <UserField none="All users" />
      <AddressField
        label="Subscribed to"
        mono
        placeholder="orders.>"
        value={search.subject}
        error={search.subject ? subjectProblem(search.subject) : null}
        onChange={(subject) => change({ subject })}
      />
      <SelectField
        label="Kind"
        value={search.kind ?? ''}
        onChange={(kind) => change({ kind })}
        options={[
          { value: '', label: 'All kinds' },
          ...Object.entries(KINDS).map(([value, label]) => ({ value, label })),
        ]}
      />
      <SelectField
        label="Login"
        value={search.login ?? ''}
        onChange={(login) => change({ login })}
        options={[
          { value: '', label: 'All logins' },
          ...Object.entries(LOGINS).map(([value, label]) => ({ value, label })),
        ]}
      />
      {search.consumer ? (
        <Button onClick={() => change({ consumer: undefined })}>
          Remove filter: pulls from <span className="mono">{search.consumer}</span>
        </Button>
      ) : null}
    </div>
  );
}
