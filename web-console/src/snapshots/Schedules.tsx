import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { asApiError } from '../api/error';
import { useDenied } from '../frame/permissions';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { ErrorLine } from '../ui/ErrorPanel';
import { StateMark } from '../ui/StateMark';
import { CopyTerraform } from '../ui/Terraform';
import { type Schedule, useSchedules } from './api';
import { DeleteScheduleDialog, intervalWords, ScheduleDialog } from './ScheduleDialogs';

type Act = 'edit' | 'delete';

/** The schedules of the account, or the one of a stream. Shows nothing when there is none. */
export function Schedules({ account, stream }: { account: string; stream?: string }) {
  const { zone } = usePrefs();
  const query = useSchedules(account);
  const [dialog, setDialog] = useState<{ act: Act; schedule: Schedule } | null>(null);
  const rows = query.data?.filter((row) => !stream || row.stream === stream);
  if (!rows && query.error) return <ErrorLine error={asApiError(query.error)} />;
  if (!rows?.length) return null;
  const columns: Column<Schedule>[] = [
    {
      id: 'schedule',
      header: 'Schedule',
      cell: (row) => (
        <div className="two-lines">
          {stream ? null : (
            <Link
              className="resource break wrap-words"
              to="/accounts/$account/streams/$stream"
              params={{ account, stream: row.stream }}
            >
              {row.stream}
            </Link>
          )}
          <span className="wrap-words">
            {intervalWords(row.every)}, keeps {row.keep}
          </span>
          <span className="tiny ink3 wrap-words">Next run {dateTime(row.next_at, zone)}</span>
          <div className="only-phone">
            <LastRun schedule={row} />
          </div>
        </div>
      ),
    },
    { id: 'last', header: 'Last run', className: 'from-desk', cell: (row) => <LastRun schedule={row} /> },
    {
      id: 'actions',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: (row) => <Actions schedule={row} onChoose={(act) => setDialog({ act, schedule: row })} />,
    },
  ];
  const close = () => setDialog(null);
  return (
    <div style={{ marginBottom: 24 }}>
      <DataTable caption="Snapshot schedules" columns={columns} rows={rows} rowId={(row) => row.stream} />
      {dialog?.act === 'edit' ? (
        <ScheduleDialog account={account} stream={dialog.schedule.stream} schedule={dialog.schedule} onClose={close} />
      ) : null}
      {dialog?.act === 'delete' ? <DeleteScheduleDialog schedule={dialog.schedule} onClose={close} /> : null}
    </div>
  );
}

function Actions({ schedule, onChoose }: { schedule: Schedule; onChoose: (act: Act) => void }) {
  const denied = useDenied('streams:write');
  const what = `the schedule of ${schedule.stream}`;
  return (
    <span className="line row-actions">
      <CopyTerraform kind="snapshot_schedule" object={schedule} what={what} size="compact" />
      <Button size="compact" aria-label={`Edit ${what}`} blocked={denied} onClick={() => onChoose('edit')}>
        Edit
      </Button>
      <Button
        size="compact"
        look="danger"
        aria-label={`Delete ${what}`}
        blocked={denied}
        onClick={() => onChoose('delete')}
      >
        Delete
      </Button>
    </span>
  );
}

function LastRun({ schedule: { last_snapshot: last } }: { schedule: Schedule }) {
  const { zone } = usePrefs();
  if (!last) return <span className="ink3">No run yet</span>;
  if (last.state === 'creating') return <StateMark state="work">Running</StateMark>;
  return (
    <div className="two-lines">
      {last.state === 'failed' ? (
        <StateMark state="fault">Failed</StateMark>
      ) : (
        <StateMark state="steady">Succeeded</StateMark>
      )}
      <span className="tiny ink3 break wrap-words">{last.error ?? dateTime(last.created_at, zone)}</span>
    </div>
  );
}
