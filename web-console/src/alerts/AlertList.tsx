import { TargetLink } from '../advisor/parts';
import { span } from '../lib/format';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { StateMark } from '../ui/StateMark';
import { type Alert, useAlerts } from './api';

const CLOSED = { dismissed: 'Dismissed', deleted: 'Deleted', rule_changed: 'Rule changed' };

function AlertState({ alert: { state, resolution } }: { alert: Alert }) {
  if (resolution === 'recovered') return <StateMark state="steady">Recovered</StateMark>;
  if (resolution) return <StateMark state="held">{CLOSED[resolution]}</StateMark>;
  return state === 'firing' ? (
    <StateMark state="fault">Firing</StateMark>
  ) : (
    <StateMark state="watch">Pending</StateMark>
  );
}

interface Props {
  account: string;
  state: 'open' | 'resolved';
  empty: React.ReactNode;
}

export function AlertList({ account, state, empty }: Props) {
  const alerts = useAlerts(account, state);
  const columns: Column<Alert>[] = [
    { id: 'state', header: 'State', cell: (alert) => <AlertState alert={alert} /> },
    {
      id: 'alert',
      header: 'Alert',
      cell: (alert) => (
        <div className="wrap-words">
          <span className="bold">{alert.title}</span> <TargetLink account={account} target={alert.target} />
          <div className="small ink2 break">{alert.detail}</div>
        </div>
      ),
    },
    { id: 'rule', header: 'Rule', className: 'from-desk', cellClassName: 'mono', cell: (alert) => alert.rule_name },
    { id: 'since', header: 'Began', className: 'num from-desk', cell: (alert) => <Ago time={alert.since} /> },
  ];
  const lasted: Column<Alert> = {
    id: 'lasted',
    header: 'Lasted',
    className: 'num from-desk',
    cell: (alert) => span(Date.parse(alert.resolved_at ?? alert.since) - Date.parse(alert.since)),
  };
  return (
    <Listing query={alerts} what="alerts" columns={['State', 'Alert']} empty={empty}>
      {(rows) => (
        <>
          <DataTable
            caption="Alerts, newest first"
            columns={state === 'open' ? columns : [...columns, lasted]}
            rows={rows}
            rowId={({ id }) => id}
          />
          <MoreRows pages={alerts} />
        </>
      )}
    </Listing>
  );
}
