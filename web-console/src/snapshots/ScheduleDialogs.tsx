import { useForm } from '@mantine/form';
import { durationShort } from '../lib/duration';
import { textProps } from '../lib/form-input';
import { currentClock } from '../lib/prefs';
import { readCount } from '../lib/typed/count';
import { problemsOf, valueOf } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, SelectField } from '../ui/FormFields';
import { CountField, TimeField } from '../ui/TypedFields';
import { bucketOf, type Schedule, useDeleteSchedule, useSaveSchedule } from './api';

const MAX_KEPT = 100;
const INTERVALS: Record<string, string> = {
  '1h': 'hour',
  '6h': '6 hours',
  '12h': '12 hours',
  '24h': 'day',
  '168h': 'week',
};

export const intervalWords = (every: string) => `Every ${INTERVALS[every] ?? durationShort(every)}`;

interface Typed {
  keep: string;
  start: string;
}

const readings = ({ keep, start }: Typed) => ({ keep: readCount(keep), start: readTime(start, currentClock()) });

function problems(values: Typed) {
  const read = readings(values);
  const keep = valueOf(read.keep) ?? 0;
  return { ...(keep < 1 || keep > MAX_KEPT ? { keep: `From 1 to ${MAX_KEPT}.` } : {}), ...problemsOf(read) };
}

interface Props {
  account: string;
  stream: string;
  /** The one to change; without it a new one is made. */
  schedule?: Schedule;
  onClose: () => void;
}

export function ScheduleDialog({ account, stream, schedule, onClose }: Props) {
  const save = useSaveSchedule(account, stream, schedule?.etag);
  const initialValues = {
    every: schedule?.every ?? '24h',
    keep: String(schedule?.keep ?? 7),
    start: schedule?.start_at ?? '',
    consumers: schedule?.include_consumers ?? !bucketOf(stream),
  };
  const form = useForm<typeof initialValues>({ initialValues, validate: problems });
  const intervals = [...new Set([...Object.keys(INTERVALS), initialValues.every])];
  const done = () => {
    noteDone(`Schedule of ${stream} saved.`);
    onClose();
  };
  const submit = form.onSubmit((values) => {
    const read = readings(values);
    const settings = {
      every: values.every,
      keep: valueOf(read.keep) ?? 0,
      start_at: valueOf(read.start) ?? null,
      include_consumers: values.consumers,
    };
    save.mutate(settings, { onSuccess: done });
  });
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Schedule snapshots"
      lead="Each snapshot counts as one stream and as storage of the account. Leave room for one more than you keep."
      act="Save schedule"
      call={save.call}
      onSubmit={submit}
    >
      <SelectField
        label="How often"
        value={form.values.every}
        onChange={(every) => form.setFieldValue('every', every)}
        options={intervals.map((value) => ({ value, label: intervalWords(value) }))}
      />
      <TimeField
        label="Starting at"
        optional
        placeholder="One interval after it is created"
        {...textProps(form, 'start')}
      />
      <CountField
        label="Snapshots to keep"
        placeholder=""
        help="Older scheduled snapshots are deleted after a successful run. Those that you took yourself stay."
        {...textProps(form, 'keep')}
      />
      <CheckField
        checked={form.values.consumers}
        onChange={(on) => form.setFieldValue('consumers', on)}
        text="Include consumers and their positions"
      />
    </FormDialog>
  );
}

export function DeleteScheduleDialog({ schedule, onClose }: { schedule: Schedule; onClose: () => void }) {
  const remove = useDeleteSchedule(schedule);
  const done = () => {
    noteDone('Schedule deleted.');
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title="Delete schedule"
      act="Delete schedule"
      back="Keep it"
      call={remove.call}
      onSubmit={() => remove.mutate(undefined, { onSuccess: done })}
    >
      <p className="small break">
        No more snapshots of {schedule.stream} are taken. Those taken so far stay until you delete them.
      </p>
    </FormDialog>
  );
}
