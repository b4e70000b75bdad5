import { Button } from '../ui/Button';
import { SelectField } from '../ui/FormFields';
import { CountField, DurationField, RateField, SizeField } from '../ui/TypedFields';
import { isStored, type WorkloadForm } from './model/workloads';

const REPLICAS = ['1', '2', '3', '4', '5'].map((count) => ({ value: count, label: count }));

interface Props {
  name: string;
  form: WorkloadForm;
  problems: Partial<Record<keyof WorkloadForm, string | undefined>>;
  onChange: (form: WorkloadForm) => void;
  /** Null for the only workload. */
  onRemove: (() => void) | null;
}

/** One flow of messages in the estimate. */
export function WorkloadFields({ name, form, problems, onChange, onRemove }: Props) {
  const field = (key: keyof WorkloadForm) => ({
    value: form[key],
    error: problems[key],
    onChange: (text: string) => onChange({ ...form, [key]: text }),
  });
  return (
    <div role="group" aria-label={name} className="estimate-workload">
      {onRemove ? (
        <div className="line">
          <strong>{name}</strong>
          <Button size="compact" look="ghost" aria-label={`Remove ${name.toLowerCase()}`} onClick={onRemove}>
            Remove
          </Button>
        </div>
      ) : null}
      <div className="estimate-fields">
        <RateField label="Messages a second" size={false} placeholder="" {...field('rate')} />
        <SizeField label="Message size" unit="B" placeholder="" {...field('size')} />
        <CountField label="Readers of each" placeholder="0" {...field('readers')} />
        <DurationField label="Kept for" unit="days" placeholder="not stored" {...field('retention')} />
        {isStored(form) ? (
          <>
            <SelectField label="Replicas" options={REPLICAS} {...field('replicas')} />
            <DurationField label="Archived after" unit="days" placeholder="never" {...field('archiveAfter')} />
            <CountField label="Standby regions" placeholder="0" {...field('standbys')} />
          </>
        ) : null}
      </div>
    </div>
  );
}
