import type { SigningKeyGroup } from '../api/types';
import { StateMark } from './StateMark';

/** Whether a change of an account's claims has reached the broker. */
export function SyncMark({ sync: { state } }: Pick<SigningKeyGroup, 'sync'>) {
  return (
    <StateMark state={state === 'synced' ? 'steady' : state === 'failed' ? 'fault' : 'work'}>
      {state === 'synced' ? 'in effect' : state === 'failed' ? 'not applied' : 'being applied'}
    </StateMark>
  );
}
