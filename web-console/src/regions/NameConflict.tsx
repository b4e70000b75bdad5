import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { bytes, count, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { Note } from '../ui/states';
import { useCopy, useDeleteCopy } from './api';

/** Two regions made this name while they were cut off. Shows what each holds, and deletes one of them. */
export function NameConflict({ stream, regions }: { stream: Stream; regions: readonly string[] }): React.ReactElement {
  return (
    <Note tone="fault" title={`Regions ${regions.join(' and ')} each have a stream ${stream.name}.`}>
      <p>
        They were made while the regions were cut off. Both keep their messages, and clients use the one of their own
        region. This page shows that of {stream.region}. Copy what you need from one of them, then delete it.
      </p>
      <ul className="stack">
        {regions.map((region) => (
          <Copy key={region} stream={stream} region={region} />
        ))}
      </ul>
    </Note>
  );
}

function Copy({ stream, region }: { stream: Stream; region: string }): React.ReactElement {
  const { data: copy, error } = useCopy(stream, region);
  const remove = useDeleteCopy();
  const denied = useDenied('streams:write');
  const [asked, setAsked] = useState(false);
  return (
    <li className="line wrap">
      <span className="mono">{region}</span>
      <span>{copy ? plural(Number(copy.state.messages), 'message') : error ? 'no answer' : 'asking'}</span>
      <code className="break">nats --js-domain region-{region}</code>
      <Button
        size="compact"
        blocked={denied ?? (copy ? null : 'The region has not answered.')}
        onClick={() => setAsked(true)}
      >
        Delete in {region}
      </Button>
      {asked && copy ? (
        <DangerDialog
          opened
          onClose={() => setAsked(false)}
          act={`Delete in ${region}`}
          title={`Delete, in ${region},`}
          name={stream.name}
          impact={[
            { what: 'Messages', figure: count(copy.state.messages), more: bytes(copy.state.bytes) },
            { what: 'Consumers', figure: count(copy.state.consumer_count) },
          ]}
          consequence={`It cannot be restored.${copy.deletion_protection ? ' Its deletion protection is taken off for this.' : ''}`}
          onConfirm={async () => {
            await remove.mutateAsync(copy);
            noteDone(`Stream ${stream.name} deleted in ${region}.`);
          }}
        />
      ) : null}
    </li>
  );
}
