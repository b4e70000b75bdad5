import { lazy, Suspense, useState } from 'react';
import type { Consumer } from '../api/types';
import { Button } from '../ui/Button';
import { Section } from '../ui/Page';
import { Loading } from '../ui/states';

const WorkerCode = lazy(async () => ({ default: (await import('../client-code/WorkerCode')).WorkerCode }));

/** The code is open at first if the consumer has never had a worker, and stays open when one arrives. */
export function WorkerSection({ account, consumer }: { account: string; consumer: Consumer }) {
  const [open, setOpen] = useState(consumer.delivered.consumer_seq === '0' && consumer.num_waiting === 0);
  const toggle = (
    <Button size="compact" aria-expanded={open} onClick={() => setOpen(!open)}>
      {open ? 'Hide code' : 'Show code'}
    </Button>
  );
  return (
    <Section title="Worker code" end={toggle}>
      {open ? (
        <Suspense fallback={<Loading what="the code" rows={3} />}>
          <WorkerCode account={account} consumer={consumer} />
        </Suspense>
      ) : null}
    </Section>
  );
}
