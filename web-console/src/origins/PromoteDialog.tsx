import { useState } from 'react';
import { promote, usePromote } from './api';
import type { KvBucket, Stream } from '../api/types';
import { useDryRun } from '../api/use-dry-run';
import { lagWords } from './origin-words';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { Field } from '../ui/Field';
import { Note } from '../ui/states';
import { Dependents } from '../streams/Relations';
import { SubjectInput } from '../streams/SubjectInput';

export function PromoteDialog({ mirror, onClose }: { mirror: Stream | KvBucket; onClose: () => void }) {
  const [subjects, setSubjects] = useState<string[]>([]);
  const promotion = usePromote(mirror);
  const dryRun = useDryRun(['promote', mirror.name, subjects], 'yes', () => promote(mirror, subjects, true));
  const origin = mirror.status?.mirror;
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Promote mirror"
      name={mirror.name}
      impact={[
        { what: `Behind ${mirror.mirror?.name ?? 'its origin'}`, figure: origin ? lagWords(origin) : 'unknown' },
      ]}
      consequence="It stops copying, keeps what it has and takes writes. What it has not copied by then is never copied. It cannot become a mirror again."
      onConfirm={async () => {
        await promotion.mutateAsync(subjects);
        noteDone(`Mirror ${mirror.name} promoted.`);
      }}
    >
      {'history' in mirror ? null : (
        <Field
          label="Subjects"
          optional
          help={`No other stream of this account may have them. Empty takes the subject ${mirror.name}.`}
        >
          {(id, described) => (
            <SubjectInput id={id} describedBy={described} subjects={subjects} wrong={false} onChange={setSubjects} />
          )}
        </Field>
      )}
      {mirror.mirror && !mirror.mirror.external && !('history' in mirror) ? (
        <Dependents
          account={mirror.account_id}
          stream={mirror.mirror.name}
          except={mirror.name}
          title={`These stay with ${mirror.mirror.name}`}
          omit={['schema']}
        />
      ) : null}
      {dryRun.state === 'refused' ? (
        <Note tone="fault" role="status" title="This would be refused.">
          {dryRun.error.message}
        </Note>
      ) : null}
    </DangerDialog>
  );
}
