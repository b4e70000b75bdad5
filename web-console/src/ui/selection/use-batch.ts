import { useEffect, useRef, useState } from 'react';
import { useRefresh } from '../../api/queries';
import type { Selection } from '../use-selection';
import type { BulkAction } from './action';
import {
  type Consent,
  dependentsFirst,
  failure,
  type Item,
  neededBy,
  reasonToSkip,
  skipped,
  staying,
  withConsent,
  withinRateLimit,
} from './batch';

/** An action, and the selection as it was when the action was chosen. */
export interface Job<Row> {
  action: BulkAction<Row>;
  selection: Selection<Row>;
}

const WAITING = 'Waiting for the rate limit.';
const CHANGES = [
  'streams',
  'stream',
  'consumers',
  'consumer',
  'kv',
  'objects',
  'connectors',
  'messages',
  'subjects',
  'deleted-streams',
  'account',
  'limits',
];

const unchecked = <Row>({ id, name }: Selection<Row>, row: Row): Item => ({
  id: id(row),
  name: name(row),
  state: 'checking',
  text: '',
});
const replaced = (items: readonly Item[], next: Item) => items.map((item) => (item.id === next.id ? next : item));

/** Checks and then runs a job, one item at a time. Unmounting stops it. */
export function useBatch<Row>({ action, selection }: Job<Row>) {
  const refresh = useRefresh();
  const [items, setItems] = useState<readonly Item[]>(() => selection.rows.map((row) => unchecked(selection, row)));
  const [phase, setPhase] = useState<'checking' | 'checked' | 'running' | 'ended'>('checking');
  const stopper = useRef<AbortController>(null);

  useEffect(() => {
    const controller = new AbortController();
    const { signal } = controller;
    stopper.current = controller;
    const show = (item: Item) => setItems((all) => (signal.aborted ? all : replaced(all, item)));
    const checkAll = async () => {
      for (const row of selection.rows) {
        const item = unchecked(selection, row);
        const plan = await withinRateLimit(
          () => action.check(row, selection.rows),
          signal,
          () => show({ ...item, text: WAITING }),
        ).catch(reasonToSkip);
        if (signal.aborted) return;
        show(typeof plan === 'string' ? skipped(item, plan) : { ...item, state: 'ready', text: plan.impact, plan });
      }
      setPhase('checked');
    };
    void checkAll();
    return () => controller.abort();
  }, [action, selection]);

  const run = async (consent: Consent, until: string) => {
    const signal = stopper.current?.signal;
    if (!signal) return;
    const agreed = withConsent(items, consent);
    let current = agreed;
    const show = (item: Item) => {
      current = replaced(current, item);
      setItems(current);
    };
    setPhase('running');
    for (const item of dependentsFirst(agreed)) {
      const { plan } = item;
      if (item.state !== 'ready' || !plan) continue;
      const dependents = staying(item, current);
      if (signal.aborted) show(skipped(item, 'Stopped before its turn.'));
      // Consent covers only the dependents that the dialog showed as staying.
      else if (dependents.length > staying(item, agreed).length) show(skipped(item, neededBy(dependents)));
      else {
        show({ ...item, state: 'running' });
        await withinRateLimit(
          () => plan.run(until),
          signal,
          () => show({ ...item, state: 'running', text: WAITING }),
        ).then(
          (text) => show({ ...item, state: 'done', text }),
          (error: unknown) => show(failure(item, error)),
        );
      }
    }
    setPhase('ended');
    void refresh(...CHANGES);
  };

  return { items, phase, run, stop: () => stopper.current?.abort() };
}
