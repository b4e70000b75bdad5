import { useParams } from '@tanstack/react-router';
import { bytes, plural } from '../lib/format';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { Empty } from '../ui/states';
import { useSnapshots } from './api';
import { Schedules } from './Schedules';
import { SnapshotTable } from './SnapshotTable';

/** All snapshots of the account, also those whose stream is gone. */
export function SnapshotsPage() {
  const { account } = useParams({ from: '/accounts/$account/streams/~snapshots' });
  const snapshots = useSnapshots(account);
  const stored = snapshots.data?.reduce((sum, snapshot) => sum + snapshot.stored_bytes, 0) ?? 0;
  return (
    <>
      <PageHead
        tab="Snapshots"
        title="Snapshots"
        facts={
          snapshots.data ? (
            <span>
              {plural(snapshots.data.length, 'snapshot')}, {bytes(stored)} stored
            </span>
          ) : null
        }
      />
      <Schedules account={account} />
      <Listing
        query={snapshots}
        what="snapshots"
        columns={['Snapshot', 'State', 'Messages']}
        empty={
          <Empty title="No snapshot yet">
            <p className="ink2">
              Open a stream or bucket and choose Snapshots to take or schedule one. It stays when its origin is deleted.
            </p>
          </Empty>
        }
      >
        {(rows) => <SnapshotTable caption="Snapshots of the account" rows={rows} withStream />}
      </Listing>
    </>
  );
}
