import { lazy, Suspense, useState } from 'react';
import { count } from '../../lib/format';
import { Button } from '../Button';
import type { Selection } from '../use-selection';
import type { BulkAction } from './action';
import type { BatchDialog as Loaded } from './BatchDialog';
import type { Job } from './use-batch';

const BatchDialog = lazy(async () => ({ default: (await import('./BatchDialog')).BatchDialog })) as typeof Loaded;

interface Props<Row> {
  selection: Selection<Row>;
  noun: string;
  actions: readonly BulkAction<Row>[];
}

/** The actions on a selection. Render it also when the list is empty, so that the results outlast the rows. */
export function SelectionBar<Row>({ selection, noun, actions }: Props<Row>) {
  const [job, setJob] = useState<Job<Row> | null>(null);
  if (job && job.selection.scope !== selection.scope) setJob(null);
  const close = (done: string[]) => {
    selection.drop(done);
    setJob(null);
  };
  return (
    <>
      {selection.rows.length ? (
        <div className="selection-bar" role="group" aria-label="Selection" data-selection-bar>
          <span className="small bold" role="status">
            {count(selection.rows.length)} selected
          </span>
          {actions.map((action) => (
            <Button key={action.verb} blocked={action.denied} onClick={() => setJob(job ?? { action, selection })}>
              {action.verb}
            </Button>
          ))}
          <Button look="ghost" className="to-end" onClick={() => selection.drop(selection.rows.map(selection.id))}>
            Clear
          </Button>
        </div>
      ) : null}
      <Suspense>{job ? <BatchDialog job={job} noun={noun} onClose={close} /> : null}</Suspense>
    </>
  );
}
