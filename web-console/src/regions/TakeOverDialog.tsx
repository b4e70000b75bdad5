import { useState } from 'react';
import { asApiError } from '../api/error';
import type { Stream } from '../api/types';
import { count } from '../lib/format';
import { Dependents } from '../streams/Relations';
import { SubjectInput } from '../streams/SubjectInput';
import { DangerDialog, type ImpactRow } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Field } from '../ui/Field';
import { CheckField } from '../ui/FormFields';
import { Note } from '../ui/states';
import { type MirrorOrigin, useMirrorOrigin, useTakeOver } from './api';
import { CopiedConsumers } from './CopiedConsumers';

const TITLES: Record<MirrorOrigin['state'], string> = {
  reachable: 'The mirror is behind.',
  unreachable: 'The origin may hold messages that the mirror lacks.',
  deleted: 'The origin is deleted.',
};

const WITH_FAILOVER =
  'It takes over the origin’s name, subjects, sources, consumers with their dead-letter settings, schema bindings, snapshot schedule, connectors and alert rules.';
const WITHOUT_FAILOVER =
  'It takes over the origin’s subjects and schema bindings. Failover is off, so the name, consumers, snapshot schedule, connectors and alert rules stay with the origin.';

function impactOf(origin: MirrorOrigin | undefined): ImpactRow[] {
  if (!origin) return [{ what: 'Messages behind', figure: 'asking the origin' }];
  const unreachable = origin.state === 'unreachable';
  return [
    { what: `Origin ${origin.name}`, figure: origin.state, more: origin.region ? `in ${origin.region}` : null },
    { what: 'Messages behind', figure: unreachable ? `${count(origin.lag)} or more` : count(origin.lag) },
    { what: 'Copied up to sequence', figure: count(origin.mirror_last_seq) },
    ...(origin.state_age ? [{ what: 'Age of the copied state', figure: origin.state_age }] : []),
  ];
}

/** Promotes a mirror into the place of its origin in the same account. */
export function TakeOverDialog({ mirror, onClose }: { mirror: Stream; onClose: () => void }): React.ReactElement {
  const [subjects, setSubjects] = useState<string[]>([]);
  const origin = useMirrorOrigin(mirror);
  const takeOver = useTakeOver(mirror);
  const [anyway, setAnyway] = useState(false);
  const answers = (origin.data?.state ?? 'reachable') === 'reachable';
  const planned = anyway ? false : (answers && mirror.failover?.exact === true) || undefined;
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Promote mirror"
      name={mirror.name}
      impact={impactOf(origin.data)}
      consequence={`${mirror.failover ? WITH_FAILOVER : WITHOUT_FAILOVER} The origin keeps its messages and takes no more. A promotion cannot be undone.`}
      onConfirm={async () => {
        const left = (await takeOver.mutateAsync({ subjects, planned })).origin;
        const behind = left?.state === 'reachable' ? left.warning : null;
        noteDone([`Mirror ${mirror.name} promoted.`, behind].filter(Boolean).join(' '));
      }}
    >
      {origin.data?.warning ? (
        <Note tone={origin.data.state === 'unreachable' ? 'fault' : 'watch'} title={TITLES[origin.data.state]}>
          {origin.data.warning}
        </Note>
      ) : null}
      {mirror.failover ? <CopiedConsumers mirror={mirror} /> : null}
      {mirror.mirror ? (
        <Dependents
          account={mirror.account_id}
          stream={mirror.mirror.name}
          except={mirror.name}
          title={mirror.failover ? 'These go along' : `These stay with ${mirror.mirror.name}`}
          omit={mirror.failover ? ['mirror', 'source'] : ['schema', 'device', 'dead_letters']}
        />
      ) : null}
      {origin.error && !takeOver.isSuccess ? <ErrorLine error={asApiError(origin.error)} /> : null}
      <Field label="Subjects" optional help="Empty takes those of the origin.">
        {(id, described) => (
          <SubjectInput id={id} describedBy={described} subjects={subjects} wrong={false} onChange={setSubjects} />
        )}
      </Field>
      {answers ? (
        <CheckField
          text="Promote even if the mirror cannot catch up"
          help="Otherwise the promotion is aborted, and the origin goes on."
          checked={anyway}
          onChange={setAnyway}
        />
      ) : null}
    </DangerDialog>
  );
}
