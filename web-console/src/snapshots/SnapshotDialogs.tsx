import { useForm } from '@mantine/form';
import type { Stream } from '../api/types';
import { curl } from '../lib/code-tabs';
import { big, bytes, dateTime, plural } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { nameProblem, subjectProblem } from '../lib/subject';
import { Code } from '../ui/Code';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, More, TextField } from '../ui/FormFields';
import { type RestoreRequest, type Snapshot, useDeleteSnapshot, useRestoreSnapshot, useTakeSnapshot } from './api';

const MAX_DESCRIPTION = 200;

function AsCall({ path, body }: { path: string; body: object }) {
  return (
    <More title="Copy as curl" open={false}>
      <Code
        language="shell"
        label="The same call with curl"
        text={curl('POST', path, JSON.stringify(body), ['-H "Content-Type: application/json"'])}
      />
    </More>
  );
}

export function TakeDialog({ stream, onClose }: { stream: Stream; onClose: () => void }) {
  const take = useTakeSnapshot(stream.account_id);
  const form = useForm({
    initialValues: { description: '', consumers: true },
    validate: {
      description: (text) => (text.trim().length > MAX_DESCRIPTION ? `At most ${MAX_DESCRIPTION} characters.` : null),
    },
  });
  const { description, consumers } = form.values;
  const request = { stream: stream.name, description: description.trim(), include_consumers: consumers };
  const done = () => {
    noteDone(`Snapshot of ${stream.name} started.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Take snapshot"
      lead={`It counts as one stream of the account and as up to about ${bytes(stream.state.bytes)} of storage for each replica, until you delete it.`}
      act="Take snapshot"
      call={take.call}
      onSubmit={form.onSubmit(() => take.mutate(request, { onSuccess: done }))}
    >
      <TextField form={form} path="description" label="Description" optional placeholder="Before the migration" />
      <CheckField
        checked={consumers}
        onChange={(on) => form.setFieldValue('consumers', on)}
        text="Include consumers and their positions"
        help="A restored push consumer delivers to the same subject as its original."
      />
      <AsCall path={`/v1/accounts/${stream.account_id}/snapshots`} body={request} />
    </FormDialog>
  );
}

const subjectsIn = (text: string) => text.split(/[\s,]+/).filter(Boolean);

interface Props {
  snapshot: Snapshot;
  onClose: () => void;
}

export function RestoreDialog({ snapshot, onClose }: Props) {
  const { zone } = usePrefs();
  const restore = useRestoreSnapshot(snapshot);
  const form = useForm({
    initialValues: { name: `${snapshot.stream}_RESTORED`, subjects: '', keep: false },
    validate: {
      name: nameProblem,
      subjects: (text) => subjectsIn(text).map(subjectProblem).find(Boolean) ?? null,
    },
  });
  const { name, keep } = form.values;
  const subjects = subjectsIn(form.values.subjects);
  const request: RestoreRequest = {
    name,
    ...(subjects.length ? { subjects } : {}),
    ...(keep ? { keep_settings: true } : {}),
  };
  const done = () => {
    noteDone(`Restore as ${name} started.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Restore as a new stream"
      lead={`${plural(big(snapshot.messages), 'message')} and ${plural(snapshot.consumers, 'consumer')} of ${snapshot.stream}, from ${dateTime(snapshot.taken_at ?? snapshot.created_at, zone)}. No existing stream changes.`}
      act="Restore snapshot"
      call={restore.call}
      onSubmit={form.onSubmit(() => restore.mutate(request, { onSuccess: done }))}
    >
      <TextField form={form} path="name" label="Name of the new stream" mono />
      <TextField
        form={form}
        path="subjects"
        label="Subjects for new messages"
        mono
        optional
        placeholder={keep ? 'The former subjects' : name}
        help="Separate them with commas. The restored messages keep their own subjects."
      />
      <CheckField
        checked={keep}
        onChange={(on) => form.setFieldValue('keep', on)}
        text="Keep all settings, to replace a lost stream"
        help="Otherwise it gets no age limit, mirror, sources, republishing or schedules."
      />
      <AsCall path={`/v1/accounts/${snapshot.account_id}/snapshots/${snapshot.id}/actions/restore`} body={request} />
    </FormDialog>
  );
}

export function DeleteDialog({ snapshot, onClose }: Props) {
  const { zone } = usePrefs();
  const remove = useDeleteSnapshot(snapshot);
  const done = () => {
    noteDone('Snapshot deleted.');
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title="Delete snapshot"
      act="Delete snapshot"
      back="Keep it"
      call={remove.call}
      onSubmit={() => remove.mutate(undefined, { onSuccess: done })}
    >
      <p className="small break">
        The snapshot of {snapshot.stream} from {dateTime(snapshot.taken_at ?? snapshot.created_at, zone)} is gone for
        good. Streams that were restored from it stay.
      </p>
    </FormDialog>
  );
}
