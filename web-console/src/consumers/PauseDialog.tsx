import { useState } from 'react';
import { api, newIdempotencyKey } from '../api/client';
import { asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import type { Consumer } from '../api/types';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { noteDone } from '../ui/done-notes';
import { natsCommand } from '../lib/shell';
import { usePauseEnd } from '../ui/use-pause-end';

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
  const refresh = useRefresh();
  const { span, until, fields } = usePauseEnd();
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);

  const close = () => {
    setError(null);
    onClose();
  };
  const run = async () => {
    if (!until || busy) return;
    setBusy(true);
    setError(null);
    try {
      await pause(account, consumer, until);
      await refresh('consumer', 'consumers');
      noteDone(`Consumer ${consumer.name} paused until ${dateTime(until, zone)}.`, async () => {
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
      {fields}
      {until ? <p className="small ink2">It goes on by itself at {dateTime(until, zone)}, or when you resume it.</p> : null}
      {until ? <Command>{natsCommand('consumer pause', [consumer.stream_name, consumer.name, span === 'until' ? until.slice(0, 19).replace('T', ' ') : span], ['--force'])}</Command> : null}
      {error ? <ErrorLine error={asApiError(error)} /> : null}
    </Dialog>
  );
}
