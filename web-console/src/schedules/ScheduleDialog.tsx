import { useForm, type UseFormReturnType } from '@mantine/form';
import { useCreateSchedule } from './api';
import type { Stream } from '../api/types';
import { textProps, unitProps } from '../lib/form-input';
import { EMPTY_SCHEDULE, scheduleErrors, type ScheduleForm, toSchedule } from './schedule-form';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, LinesField, More, TextField } from '../ui/FormFields';
import { DurationField, TimeField } from '../ui/TypedFields';

type Values = ScheduleForm & Record<string, unknown>;

export function ScheduleDialog({ stream, onClose }: { stream: Stream; onClose: () => void }) {
  const create = useCreateSchedule(stream);
  const form = useForm<Values>({
    initialValues: { ...EMPTY_SCHEDULE },
    validate: (values) => scheduleErrors(values, stream.subjects),
  });
  const { values } = form;
  const done = () => {
    noteDone(`Schedule ${values.subject} created.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Create schedule"
      lead={`Its subjects have to be among those of ${stream.name}: ${stream.subjects.join(', ')}.`}
      act="Create schedule"
      call={create.call}
      onSubmit={form.onSubmit(() => create.mutate(toSchedule(values), { onSuccess: done }))}
    >
      <div className="pair">
        <TextField
          form={form}
          path="subject"
          label="Subject of the schedule"
          mono
          subject
          help="It names the schedule."
        />
        <TextField form={form} path="target" label="Target subject" mono subject help="What consumers read." />
      </div>
      <When form={form} />
      <Choice
        label="Message"
        value={values.content}
        onChange={(content) => form.setFieldValue('content', content)}
        options={[
          { value: 'payload', label: 'A fixed payload' },
          { value: 'sample', label: 'A subject’s last message' },
        ]}
      />
      {values.content === 'payload' ? (
        <LinesField label="Payload" {...textProps(form, 'payload')} />
      ) : (
        <TextField form={form} path="source" label="Source subject" mono subject />
      )}
      <More title="Headers, lifetime, replacing" open={Boolean(form.errors.headers ?? form.errors.ttl)}>
        <LinesField
          label="Headers"
          placeholder="kind=reminder"
          help="Name and value, one a line."
          {...textProps(form, 'headers')}
        />
        {stream.allow_msg_ttl ? (
          <DurationField label="Message TTL" {...textProps(form, 'ttl')} {...unitProps(form, 'ttlUnit')} />
        ) : null}
        <CheckField
          checked={values.rollup}
          onChange={(on) => form.setFieldValue('rollup', on)}
          text="Each message replaces the one before"
        />
        <CheckField
          checked={values.replace}
          onChange={(on) => form.setFieldValue('replace', on)}
          text="Replace a schedule that has this subject"
        />
      </More>
    </FormDialog>
  );
}

function When({ form }: { form: UseFormReturnType<Values> }) {
  const { when } = form.values;
  return (
    <>
      <Choice
        label="When"
        short
        value={when}
        onChange={(next) => form.setFieldValue('when', next)}
        options={[
          { value: 'at', label: 'Once' },
          { value: 'every', label: 'At an interval' },
          { value: 'cron', label: 'Cron' },
        ]}
      />
      {when === 'at' ? <TimeField label="Time" placeholder="in 2h" {...textProps(form, 'at')} /> : null}
      {when === 'every' ? (
        <DurationField label="Every" placeholder="" {...textProps(form, 'every')} {...unitProps(form, 'everyUnit')} />
      ) : null}
      {when === 'cron' ? (
        <div className="pair">
          <TextField
            form={form}
            path="cron"
            label="Pattern"
            mono
            placeholder="0 30 9 * * 1-5"
            help="Second, minute, hour, day, month, weekday; or @hourly, @daily."
          />
          <TextField
            form={form}
            path="timeZone"
            label="Time zone"
            mono
            optional
            placeholder="UTC"
            help="Like Europe/Berlin."
          />
        </div>
      ) : null}
    </>
  );
}
