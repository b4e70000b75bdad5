import { useState } from 'react';
import { api, newIdempotencyKey } from '../api/client';
import { asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import type { Consumer } from '../api/types';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { useNow } from '../lib/use-now';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { noteDone } from '../ui/done-notes';
import { natsCommand } from '../lib/shell';
import { andThen, problemOf, type Reading, value, valueOf, wrong } from '../lib/typed/reading';
import { type Clock, readTime } from '../lib/typed/time';
import { TimeField } from '../ui/TypedFields';

const SPANS = { '10m': 600_000, '1h': 3_600_000, '24h': 86_400_000 } as const;
type Span = keyof typeof SPANS | 'until';

/** The moment that a choice stands for. */
function pauseEnd(span: Span, typed: string, clock: Clock): Reading<string> {
  if (span !== 'until') return value(new Date(clock.now + SPANS[span]).toISOString());
  return andThen(readTime(typed, clock), (at) => (Date.parse(at) > clock.now ? value(at) : wrong(`${dateTime(at, clock.zone)} is not a time to come.`)));
}

export async function resume(account: string, consumer: Consumer): Promise<void> {
  await api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/resume', {
    params: { path: { account, stream: consumer.stream_name, consumer: consumer.name }, header: { 'Idempotency-Key': newIdempotencyKey() } },
  });
}

async function pause(account: string, consumer: Consumer, until: string): Promise<void> {
  await api.POST('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}/actions/pause', {
    params: { path: { account, stream: consumer.stream_name, consumer: consumer.name }, header: { 'Idempotency-Key': newIdempotencyKey() } },
    body: { pause_until: until },
  });
}

export function PauseDialog({ account, consumer, opened, onClose }: { account: string; consumer: Consumer; opened: boolean; onClose: () => void }) {
  const { zone } = usePrefs();
  const now = useNow(1_000);
  const refresh = useRefresh();
  const [span, setSpan] = useState<Span>('1h');
  const [typed, setTyped] = useState('');
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const reading = pauseEnd(span, typed, { zone, now });
  const until = valueOf(reading);

  const close = () => {
    setError(null);
    onClose();
  };
  const run = async () => {
    const end = valueOf(pauseEnd(span, typed, { zone, now: Date.now() }));
    if (!end || busy) return;
    setBusy(true);
    setError(null);
    try {
      await pause(account, consumer, end);
      await refresh('consumer', 'consumers');
      noteDone(`Consumer ${consumer.name} paused until ${dateTime(end, zone)}.`, async () => {
        await resume(account, consumer);
        await refresh('consumer', 'consumers');
      });
      close();
    } catch (failure) {
      setError(failure);
    } finally {
      setBusy(false);
    }
  };

  return (
    <Dialog
      opened={opened}
      onClose={close}
      title={
        <>
          Pause consumer <span className="mono break">{consumer.name}</span>
        </>
      }
      lead="Clients stay connected and get nothing. The stream goes on filling; nothing is lost but by its limits."
      foot={
        <>
          <Button look="primary" blocked={busy ? 'The call is under way.' : until === null ? 'Say until when.' : null} onClick={run}>
            Pause consumer
          </Button>
          <Button look="ghost" onClick={close}>
            Cancel
          </Button>
        </>
      }
    >
      <Choice
        label="For"
        short
        value={span}
        onChange={setSpan}
        options={[
          { value: '10m', label: '10 min' },
          { value: '1h', label: '1 h' },
          { value: '24h', label: '24 h' },
          { value: 'until', label: 'Until' },
        ]}
      />
      {span === 'until' ? (
        <TimeField label="Time" value={typed} onChange={setTyped} error={problemOf(reading)} placeholder="tomorrow 09:00" />
      ) : null}
      {until ? <p className="small ink2">It goes on by itself at {dateTime(until, zone)}, or when you resume it.</p> : null}
      {until ? <Command>{natsCommand('consumer pause', [consumer.stream_name, consumer.name, span === 'until' ? until.slice(0, 19).replace('T', ' ') : span], ['--force'])}</Command> : null}
      {error ? <ErrorLine error={asApiError(error)} /> : null}
    </Dialog>
  );
}
