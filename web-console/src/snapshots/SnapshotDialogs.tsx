import { useForm } from '@mantine/form';
import type { Stream } from '../api/types';
import { curl } from '../lib/code-tabs';
import { textProps } from '../lib/form-input';
import { big, bytes, dateTime, exactBytes, plural } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { shell } from '../lib/shell';
import { nameProblem, subjectProblem, subjectsIn } from '../lib/subject';
import { andThen, problemOf, value, valueOf, wrong } from '../lib/typed/reading';
import { readSize } from '../lib/typed/size';
import { Button, buttonClass } from '../ui/Button';
import { Command } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, More, TextField } from '../ui/FormFields';
import { SubjectListHints } from '../ui/SubjectHint';
import { SizeField } from '../ui/TypedFields';
import {
  bucketOf,
  contentUrl,
  type RestoreRequest,
  type Snapshot,
  useDeleteSnapshot,
  useRestoreSnapshot,
  useTakeSnapshot,
} from './api';

const MAX_DESCRIPTION = 200;

function AsCall({ path, body }: { path: string; body: object }) {
  return (
    <More title="Copy as curl" open={false}>
      <Command>{curl('POST', path, JSON.stringify(body), ['-H "Content-Type: application/json"'])}</Command>
    </More>
  );
}

export function TakeDialog({ stream, onClose }: { stream: Stream; onClose: () => void }) {
  const take = useTakeSnapshot(stream.account_id);
  const form = useForm({
    initialValues: { description: '', consumers: !bucketOf(stream.name) },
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

interface Props {
  snapshot: Snapshot;
  onClose: () => void;
}

function readLimit(text: string, snapshot: Snapshot) {
  const least = Math.max(1, snapshot.stream_bytes);
  return andThen(readSize(text, 'MiB'), (size) =>
    size < least ? wrong(`The snapshot needs at least ${exactBytes(least)}.`) : value(size),
  );
}

export function RestoreDialog({ snapshot, onClose }: Props) {
  const { zone } = usePrefs();
  const restore = useRestoreSnapshot(snapshot);
  const bucket = bucketOf(snapshot.stream);
  const form = useForm({
    initialValues: {
      asBucket: !!bucket,
      name: `${bucket ?? snapshot.stream}_RESTORED`,
      subjects: '',
      keep: false,
      size: '',
    },
    validate: {
      size: (text) => problemOf(readLimit(text, snapshot)),
      name: (name, values) => (values.asBucket ? null : nameProblem(name)),
      subjects: (text, values) =>
        values.asBucket ? null : (subjectsIn(text).map(subjectProblem).find(Boolean) ?? null),
    },
  });
  const { asBucket, name, keep } = form.values;
  const subjects = subjectsIn(form.values.subjects);
  const size = valueOf(readLimit(form.values.size, snapshot));
  const limit = size ? { max_bytes: size } : {};
  const request: RestoreRequest = asBucket
    ? { name: snapshot.stream, ...limit }
    : {
        name,
        ...limit,
        ...(subjects.length ? { subjects } : {}),
        ...(keep ? { keep_settings: true } : {}),
      };
  const done = () => {
    noteDone(`Restore as ${request.name} started.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={asBucket ? 'Restore the bucket' : 'Restore as a new stream'}
      lead={`${plural(big(snapshot.messages), 'message')} and ${plural(snapshot.consumers, 'consumer')} of ${snapshot.stream}, from ${dateTime(snapshot.taken_at ?? snapshot.created_at, zone)}. No existing stream changes.`}
      act="Restore snapshot"
      call={restore.call}
      onSubmit={form.onSubmit(() => restore.mutate(request, { onSuccess: done }))}
    >
      {bucket ? (
        <CheckField
          checked={asBucket}
          onChange={(on) => form.setFieldValue('asBucket', on)}
          text={`Restore as the bucket ${bucket}`}
          help="If the bucket still exists, take a snapshot of it, delete it, and delete it for good under Settings. Untick this to read the old contents in a plain stream beside it."
        />
      ) : null}
      {asBucket ? null : (
        <>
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
          <SubjectListHints
            subjects={subjects}
            onChange={(meant) => form.setFieldValue('subjects', meant.join(', '))}
          />
          <CheckField
            checked={keep}
            onChange={(on) => form.setFieldValue('keep', on)}
            text="Keep all settings, to replace a lost stream"
            help="Otherwise it gets no age or size limit, mirror, sources, republishing or schedules. Beside its original, push consumers are paused and dead letters are off."
          />
        </>
      )}
      <SizeField
        label="Maximum size"
        unit="MiB"
        placeholder={keep || asBucket ? 'as before' : 'no limit'}
        help={`Reserved from the account’s storage for each replica. The snapshot holds ${bytes(snapshot.stream_bytes)}.`}
        {...textProps(form, 'size')}
      />
      <AsCall path={`/v1/accounts/${snapshot.account_id}/snapshots/${snapshot.id}/actions/restore`} body={request} />
    </FormDialog>
  );
}

/** The service names the download after the stream and the snapshot's creation, in UTC. */
function restoreCommands({ stream, created_at }: Snapshot): string {
  const name = `./${stream}-${new Date(created_at).toISOString().replace(/[-:]|\.\d+/g, '')}`;
  return `unzip ${shell(`${name}.zip`)} -d ${shell(name)}\nnats backup restore stream ${shell(name)}`;
}

export function DownloadDialog({ snapshot, onClose }: Props) {
  return (
    <Dialog
      opened
      onClose={onClose}
      title="Download snapshot"
      lead={`A ZIP file of about ${bytes(snapshot.stored_bytes)} with all messages of ${snapshot.stream}, not encrypted. The download is recorded in the audit log.`}
      foot={
        <>
          <a className={buttonClass({ look: 'primary' })} href={contentUrl(snapshot)} download>
            Download ZIP file
          </a>
          <Button look="ghost" onClick={onClose}>
            Close
          </Button>
        </>
      }
    >
      <p className="small">Restore it with the NATS CLI, here or on nats-server 2.15 or later:</p>
      <Command what="commands that restore the file">{restoreCommands(snapshot)}</Command>
      <p className="small">
        For a server without a cluster, add <code>--replicas 1</code>.
      </p>
    </Dialog>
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
