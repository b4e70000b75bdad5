import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import { StaffDialog } from './parts';

export type BalancerChange = { action: 'pause' | 'resume' } | { action: 'drain' | 'cancel-drain'; node: string };

function wording(change: BalancerChange) {
  switch (change.action) {
    case 'pause':
      return {
        act: 'Pause balancer',
        lead: 'Running moves finish, and drains go on. Lost nodes are not replaced and full disks are not relieved until you resume.',
        done: 'The balancer is paused.',
      };
    case 'resume':
      return { act: 'Resume balancer', lead: 'The waiting moves start now.', done: 'The balancer is running.' };
    case 'drain':
      return {
        act: 'Drain node',
        lead: `All replicas and streams of ${change.node} move to other nodes while it keeps serving. Restarting the node cancels the drain.`,
        done: `${change.node} is draining.`,
      };
    case 'cancel-drain':
      return {
        act: 'End drain',
        lead: `Running moves finish, and ${change.node} takes data again.`,
        done: `${change.node} takes data again.`,
      };
  }
}

interface Props {
  region: string;
  change: BalancerChange;
  onClose: () => void;
}

export function BalancerDialog({ region, change, onClose }: Props) {
  const refresh = useRefresh();
  const { act, lead, done } = wording(change);
  return (
    <StaffDialog
      act={act}
      lead={lead}
      text={{ label: 'Note', help: 'For the staff audit log.' }}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { region }, header };
        if ('node' in change) {
          await api.POST(`/v1/staff/clusters/{region}/actions/${change.action}`, {
            params,
            body: { node: change.node, note },
          });
        } else {
          await api.POST(`/v1/staff/clusters/{region}/actions/${change.action}`, { params, body: { note } });
        }
        await refresh('staff-clusters');
        return done;
      }}
    />
  );
}
