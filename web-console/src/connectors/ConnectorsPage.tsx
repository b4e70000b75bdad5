import { IconPlus } from '@tabler/icons-react';
import { Link, useNavigate } from '@tanstack/react-router';
import { FindingMark } from '../frame/FindingMark';
import { GuardedLink } from '../frame/GuardedLink';
import { useHere } from '../frame/here';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { PageHead } from '../ui/Page';
import { Empty } from '../ui/states';
import { type Connector, useConnectors } from './api';
import { ConnectorState } from './parts';
import { CAUSES, isInbound, remoteName, TYPES } from './words';
import { SelectionBar } from '../ui/selection/SelectionBar';
import { useSelection } from '../ui/use-selection';
import { useConnectorActions } from './bulk-actions';
import { useTableKeys } from '../ui/use-table-keys';

const detail = ({ account_id: account, id }: Connector) =>
  ({ to: '/accounts/$account/connectors/$connector', params: { account, connector: id } }) as const;

const idOf = ({ id }: Connector) => id;
const nameOf = ({ name }: Connector) => name;

const COLUMNS: Column<Connector>[] = [
  {
    id: 'name',
    header: 'Connector',
    cell: (row) => (
      <span className="two-lines">
        <Link className="resource" {...detail(row)}>
          {row.name}
        </Link>
        <span className="tiny ink3">{TYPES[row.type]}</span>
      </span>
    ),
  },
  {
    id: 'copies',
    header: 'Copies',
    className: 'from-desk',
    cellClassName: 'mono break',
    cell: (row) => (isInbound(row.type) ? `${remoteName(row)} → ${row.stream}` : `${row.stream} → ${remoteName(row)}`),
  },
  {
    id: 'state',
    header: 'State',
    cell: (row) => (
      <span className="two-lines">
        <ConnectorState connector={row} />
        <FindingMark
          about={({ kind, target }) =>
            kind !== 'connector_stalled' && (target.id === row.id || target.name === `connector-${row.id}`)
          }
        />
        {row.status.cause ? <span className="tiny ink3">{CAUSES[row.status.cause]}</span> : null}
      </span>
    ),
  },
  { id: 'lag', header: 'Lag', className: 'num', cell: ({ status }) => (status.lag === null ? '–' : count(status.lag)) },
  {
    id: 'success',
    header: 'Last success',
    className: 'num from-desk',
    cell: ({ status }) => (status.last_success_at ? <Ago time={status.last_success_at} /> : '–'),
  },
];

export function ConnectorsPage() {
  const account = useHere().account.id;
  const navigate = useNavigate();
  const connectors = useConnectors(account);
  const rows = connectors.data ?? [];
  const open = (row: Connector) => void navigate(detail(row));
  const selection = useSelection({ scope: account, rows, id: idOf, name: nameOf });
  const active = useTableKeys({ rows, id: idOf, onOpen: open, copy: nameOf, selection });
  const actions = useConnectorActions();
  const create = (
    <GuardedLink needs="connectors:write" look="primary" to="/accounts/$account/connectors/~new" params={{ account }}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create connector
    </GuardedLink>
  );
  const empty = (
    <Empty title="No connector yet">
      <p className="ink2">
        A connector copies a Kafka topic or a RabbitMQ queue into a stream, or a stream to Kafka, RabbitMQ or a webhook.
      </p>
      {create}
    </Empty>
  );
  return (
    <>
      <PageHead tab="Connectors" title="Connectors" actions={create} />
      <Listing query={connectors} what="connectors" columns={['Connector', 'State', 'Lag']} empty={empty}>
        {() => (
          <>
            <DataTable
              caption="Connectors"
              columns={COLUMNS}
              rows={rows}
              rowId={idOf}
              onOpen={open}
              active={active}
              selection={selection}
              className={connectors.error ? 'stale-values' : undefined}
            />
            <MoreRows pages={connectors} />
          </>
        )}
      </Listing>
      <SelectionBar selection={selection} noun="connector" actions={actions} />
    </>
  );
}
