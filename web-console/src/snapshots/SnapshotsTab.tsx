import { IconCamera } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { Empty } from '../ui/states';
import { useSchedules, useSnapshots } from './api';
import { ScheduleDialog } from './ScheduleDialogs';
import { Schedules } from './Schedules';
import { TakeDialog } from './SnapshotDialogs';
import { SnapshotTable } from './SnapshotTable';

const MAX_SNAPSHOTS = 20;

export function SnapshotsTab({ stream }: { stream: Stream }) {
  const account = stream.account_id;
  const all = useSnapshots(account);
  const own = all.data?.filter((snapshot) => snapshot.stream === stream.name);
  const denied = useDenied('streams:write');
  const byHand = all.data?.filter((snapshot) => !snapshot.scheduled).length ?? 0;
  const full = byHand >= MAX_SNAPSHOTS ? `The account has ${MAX_SNAPSHOTS} snapshots. Delete one first.` : null;
  const scheduled = useSchedules(account).data?.some((schedule) => schedule.stream === stream.name);
  const [scheduling, setScheduling] = useState(false);
  const [taking, setTaking] = useState(false);
  return (
    <>
      <div className="toolbar">
        <Link to="/accounts/$account/streams/~snapshots" params={{ account }}>
          All snapshots
        </Link>
        <Button
          className="to-end"
          blocked={denied ?? (scheduled ? 'It has a schedule. Edit that one.' : null)}
          onClick={() => setScheduling(true)}
        >
          Schedule
        </Button>
        <Button look="primary" blocked={denied ?? full} onClick={() => setTaking(true)}>
          <IconCamera size={15} stroke={1.8} aria-hidden="true" />
          Take snapshot
        </Button>
      </div>
      <Schedules account={account} stream={stream.name} />
      <Listing
        query={{ ...all, data: own }}
        what="snapshots"
        columns={['Snapshot', 'State', 'Messages']}
        empty={
          <Empty title="No snapshot yet" drawing={false}>
            <p className="ink2">
              A snapshot keeps the messages and consumers as they are now. You can restore or download it later.
            </p>
          </Empty>
        }
      >
        {(rows) => <SnapshotTable caption={`Snapshots of ${stream.name}`} rows={rows} />}
      </Listing>
      {scheduling ? (
        <ScheduleDialog account={account} stream={stream.name} onClose={() => setScheduling(false)} />
      ) : null}
      {taking ? <TakeDialog stream={stream} onClose={() => setTaking(false)} /> : null}
    </>
  );
}
