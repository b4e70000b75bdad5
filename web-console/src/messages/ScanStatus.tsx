import type { MessagePage } from './api';
import type { Scan } from '../api/use-scan';
import { count, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { StateMark } from '../ui/StateMark';

/** How far a search has come, with the button that stops or resumes it. */
export function ScanStatus({ list }: { list: Scan<MessagePage> }) {
  const scans = list.pages.flatMap((page) => page.scan ?? []);
  const examined = scans.reduce((sum, scan) => sum + scan.examined, 0);
  const failed = scans.reduce((sum, scan) => sum + scan.failed, 0);
  const remaining = scans.at(-1)?.remaining;
  const firstFailure = scans.find((scan) => scan.first_failure)?.first_failure;
  return (
    <>
      <div className="line wrap small ink2 message-status" role="group" aria-label="Search">
        <StateMark state={list.running ? 'work' : list.ended ? 'steady' : 'held'}>
          {list.running ? 'Searching' : list.ended ? 'Searched to the end' : 'Search paused'}
        </StateMark>
        {list.ended || remaining === undefined ? null : (
          <progress aria-label="Searched so far" value={examined} max={examined + remaining} />
        )}
        <span role="status">
          {count(list.rows.length)} found in {plural(examined, 'message')}
          {remaining ? `, up to ${count(remaining)} to go` : ''}
        </span>
        {list.ended ? null : (
          <Button size="compact" onClick={list.running ? list.stop : list.more}>
            {list.running ? 'Stop' : 'Search on'}
          </Button>
        )}
      </div>
      {failed ? (
        <p className="finding small ink2 break">
          <StateMark state="watch" size={14} hidden="Hint" />
          The expression failed on some messages, which count as no match. {firstFailure}
        </p>
      ) : null}
    </>
  );
}
