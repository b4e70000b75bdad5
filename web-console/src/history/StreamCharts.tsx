import { useMemo } from 'react';
import { useStream } from '../api/queries';
import { Charts } from './Charts';
import { streamCharts } from './specs';

/** `stream` is the stream's name. */
export function StreamCharts({ accountId, stream }: { accountId: string; stream: string }) {
  const found = useStream(accountId, stream).data;
  const charts = useMemo(() => streamCharts(found), [found]);
  return <Charts subject={{ account: accountId, stream }} charts={charts} />;
}
