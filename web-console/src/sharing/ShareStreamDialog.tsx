import { useState } from 'react';
import { useShareStream, useStreamShares } from '../origins/api';
import { bucketOf } from '../lib/stream-words';
import { nameProblem } from '../lib/subject';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, PlainField } from '../ui/FormFields';
import { useShareTarget } from './use-share-target';

/** The choice to make a mirror together with a share. `name` is null without one. */
export function useMirrorName(stream: string, text: string) {
  const [wanted, setWanted] = useState(true);
  const [name, setName] = useState(bucketOf(stream) ?? stream);
  const problem = wanted ? nameProblem(name) : null;
  const fields = (
    <>
      <CheckField
        checked={wanted}
        onChange={setWanted}
        text={text}
        help="Otherwise choose the origin in the form of a new stream or bucket, with a filter or a start."
      />
      {wanted ? <PlainField label="Name of the mirror" mono value={name} onChange={setName} error={problem} /> : null}
    </>
  );
  return { fields, problem, name: wanted ? name : null };
}

export function ShareStreamDialog({
  account,
  stream,
  onClose,
}: {
  account: string;
  stream: string;
  onClose: () => void;
}) {
  const shares = useStreamShares(account, stream).data ?? [];
  const target = useShareTarget(
    account,
    shares.map((share) => share.target_account_id),
  );
  const mirror = useMirrorName(stream, 'Make the mirror in that account');
  const share = useShareStream(account);
  const name = target.acceptedAtOnce ? mirror.name : null;
  const done = () => {
    if (!target.acceptedAtOnce) noteDone(`${stream} is offered. The other account has yet to accept it.`);
    else noteDone(name ? `${stream} is shared, and its mirror ${name} is made.` : `${stream} is shared.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={
        <>
          Share <span className="mono break">{stream}</span> for mirroring
        </>
      }
      lead="The other account can copy every message of this stream, and nothing else. The exports and imports are made for you."
      act="Share stream"
      blocked={target.blocked ?? (target.acceptedAtOnce ? mirror.problem : null)}
      call={share.call}
      onSubmit={() =>
        share.mutate({ stream, ...target.body(), ...(name ? { mirror: { name } } : {}) }, { onSuccess: done })
      }
    >
      {target.fields}
      {target.acceptedAtOnce ? mirror.fields : null}
    </FormDialog>
  );
}
