import { IconCamera } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { Empty } from '../ui/states';
import { useSnapshots } from './api';
import { TakeDialog } from './SnapshotDialogs';
import { SnapshotTable } from './SnapshotTable';

const MAX_SNAPSHOTS = 20;
const BUCKET = /^(KV|OBJ)_[\w-]+$/;

export function SnapshotsTab({ stream }: { stream: Stream }) {
  const account = stream.account_id;
  const all = useSnapshots(account);
  const own = all.data?.filter((snapshot) => snapshot.stream === stream.name);
  const denied = useDenied('streams:write');
  const bucket = BUCKET.test(stream.name) ? 'Snapshots are for streams, and this one holds a bucket.' : null;
  const full =
    (all.data?.length ?? 0) >= MAX_SNAPSHOTS ? `The account has ${MAX_SNAPSHOTS} snapshots. Delete one first.` : null;
  const [taking, setTaking] = useState(false);
  return (
    <>
      <div className="toolbar">
        <Link to="/accounts/$account/streams/~snapshots" params={{ account }}>
          All snapshots
        </Link>
        <Button look="primary" className="to-end" blocked={denied ?? bucket ?? full} onClick={() => setTaking(true)}>
          <IconCamera size={15} stroke={1.8} aria-hidden="true" />
          Take snapshot
        </Button>
      </div>
      <Listing
        query={{ ...all, data: own }}
        what="snapshots"
        columns={['Snapshot', 'State', 'Messages']}
        empty={
          <Empty title="No snapshot yet" drawing={false}>
            <p className="ink2">
              A snapshot keeps the messages and consumers as they are now. You can restore it later as a new stream.
            </p>
          </Empty>
        }
      >
        {(rows) => <SnapshotTable caption={`Snapshots of ${stream.name}`} rows={rows} />}
      </Listing>
      {taking ? <TakeDialog stream={stream} onClose={() => setTaking(false)} /> : null}
    </>
  );
}
