import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { useTakeOver } from './api';

/** Promotes a superseded stream whose successor was deleted or lost. */
export function ServeAgainButton({ stream }: { stream: Stream }): React.ReactElement {
  const [asked, setAsked] = useState(false);
  const denied = useDenied('streams:write');
  const promote = useTakeOver(stream);
  const successor = stream.superseded_by?.stream ?? '';
  return (
    <>
      <Button blocked={denied} onClick={() => setAsked(true)}>
        Serve again
      </Button>
      {asked ? (
        <DangerDialog
          opened
          onClose={() => setAsked(false)}
          act="Serve again"
          title="Serve again from"
          name={stream.name}
          impact={[
            { what: 'Messages that it has', figure: count(stream.state.messages) },
            { what: 'Continues after sequence', figure: count(stream.state.last_seq) },
          ]}
          consequence={`It takes and delivers messages again, from its state before the failover. Jobs that ${successor} had finished run again, and messages that only ${successor} had do not come back. Restart watchers and ordered consumers, because sequences are used again.`}
          onConfirm={async () => {
            await promote.mutateAsync({ subjects: [], planned: undefined });
            noteDone(`${stream.name} serves again.`);
          }}
        />
      ) : null}
    </>
  );
}
