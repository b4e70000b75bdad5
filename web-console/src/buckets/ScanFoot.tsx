import { asApiError } from '../api/error';
import type { Page } from '../api/filled-page';
import type { Scan } from '../api/use-scan';
import { plural } from '../lib/format';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { StateMark } from '../ui/StateMark';

interface Props {
  list: Scan<Page<unknown>>;
  noun: string;
  children: React.ReactNode;
}

/** The foot of a list of keys or objects: how many are shown, and the button that stops the search or reads on. */
export function ScanFoot({ list, noun, children }: Props) {
  return (
    <>
      {list.query.isFetchNextPageError ? <ErrorLine error={asApiError(list.query.error)} /> : null}
      <div className="table-foot">
        <span role="status">
          {plural(list.rows.length, noun)}
          {list.ended ? '' : ' so far'}
        </span>
        {list.running ? <StateMark state="work">Looking for more</StateMark> : null}
        {list.ended ? null : (
          <Button onClick={list.running ? list.stop : list.more}>{list.running ? 'Stop' : 'Show more'}</Button>
        )}
        {children}
      </div>
    </>
  );
}
