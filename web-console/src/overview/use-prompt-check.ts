import { useEffect, useRef } from 'react';
import { useCheck } from '../advisor/api';
import type { AccountOverview } from '../api/health';

function faultsIn({ streams_with_problems: streams, consumers_needing_look: consumers }: AccountOverview): string {
  return [
    ...streams
      .filter(
        ({ problems, cluster }) => problems[0]?.state === 'fault' || cluster?.replicas?.some((peer) => peer.offline),
      )
      .map(({ name, problems }) => `${name} ${problems[0]?.reason}`),
    ...(consumers ?? [])
      .filter(({ health }) => health.state === 'fault')
      .map((one) => `${one.stream_name}/${one.name}`),
  ]
    .sort()
    .join();
}

/** Has the advisor check at once when a fault begins or ends in the live figures. It otherwise waits for the next sample. */
export function usePromptCheck(account: string, overview: AccountOverview | undefined) {
  const { mutate } = useCheck(account);
  const checked = useRef('');
  const faults = overview?.sample.live ? faultsIn(overview) : null;
  useEffect(() => {
    if (faults === null || faults === checked.current) return;
    checked.current = faults;
    mutate();
  }, [faults, mutate]);
}
