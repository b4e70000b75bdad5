import { useState } from 'react';
import { durationWords, parseDuration, toDuration } from '../lib/duration';
import { readCount } from '../lib/typed/count';
import { readDuration } from '../lib/typed/duration';
import { problemOf, valueOf } from '../lib/typed/reading';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CountField, DurationField } from '../ui/TypedFields';
import { type AdvisorSettings, useSaveSettings } from './api';

const FIELDS = [
  {
    name: 'window',
    label: 'Evaluation window',
    unit: 'minutes',
    help: 'Redeliveries, dropped and refused messages, reconnects.',
  },
  { name: 'storm_redeliveries', label: 'Redelivery threshold' },
  { name: 'flapping_reconnects', label: 'Reconnects of a flapping edge site' },
  { name: 'outage_after', label: 'Report a disconnected site or stalled source after', unit: 'minutes' },
  { name: 'abandoned_after', label: 'A consumer is abandoned after', unit: 'hours' },
  { name: 'unused_after', label: 'A credential is unused after', unit: 'days' },
  { name: 'expiring_within', label: 'Report an expiry this early', unit: 'days' },
] as const;

type Setting = (typeof FIELDS)[number];

interface Props {
  account: string;
  settings: AdvisorSettings;
  onClose: () => void;
}

export function SettingsDialog({ account, settings, onClose }: Props) {
  const save = useSaveSettings(account);
  const [typed, setTyped] = useState<Partial<Record<Setting['name'], string>>>({});
  const text = (field: Setting) =>
    typed[field.name] ??
    ('unit' in field ? durationWords(parseDuration(settings[field.name]) ?? 0) : String(settings[field.name]));
  const read = (field: Setting) => ('unit' in field ? readDuration(text(field), field.unit) : readCount(text(field)));
  const changed = FIELDS.filter(({ name }) => name in typed);
  const submit = () => {
    const patch = changed.map((field) => {
      const value = valueOf(read(field));
      return [field.name, value !== null && 'unit' in field ? toDuration(value) : value] as const;
    });
    save.mutate(Object.fromEntries(patch), {
      onSuccess: () => {
        noteDone('Thresholds saved. They count from the next check.');
        onClose();
      },
    });
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Advisor thresholds"
      lead="For this account. An empty field gets its default."
      act="Save thresholds"
      blocked={changed.map((field) => problemOf(read(field))).find(Boolean) ?? null}
      call={save.call}
      onSubmit={submit}
    >
      {FIELDS.map((field) => {
        const props = {
          label: field.label,
          value: text(field),
          onChange: (value: string) => setTyped({ ...typed, [field.name]: value }),
          error: problemOf(read(field)) ?? save.call.error?.fieldReasons[field.name],
          help: 'help' in field ? field.help : undefined,
          placeholder: 'default',
        };
        return 'unit' in field ? (
          <DurationField key={field.name} {...props} unit={field.unit} />
        ) : (
          <CountField key={field.name} {...props} />
        );
      })}
    </FormDialog>
  );
}
