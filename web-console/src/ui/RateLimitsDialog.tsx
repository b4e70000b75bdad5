import { useState } from 'react';
import type { RateLimits } from '../api/types';
import { type Rate, type RateForm, rateProblem, RATES, ratesPatch, toRateForm } from '../lib/rate-limits';
import { readRate } from '../lib/typed/rate';
import { problemOf } from '../lib/typed/reading';
import { useCall } from '../lib/use-call';
import { noteDone } from './done-notes';
import { FormDialog } from './FormDialog';
import { RateField } from './TypedFields';

interface FieldsProps {
  form: RateForm;
  onChange: (form: RateForm) => void;
  /** What an empty field means. */
  placeholder: (rate: Rate) => string;
}

export function RateFields({ form, onChange, placeholder }: FieldsProps) {
  return (
    <div className="pair stacks">
      {RATES.map(({ rate, label }) => (
        <RateField
          key={rate}
          label={`${label} a second`}
          size={rate === 'bytes'}
          placeholder={placeholder(rate)}
          value={form[rate]}
          onChange={(text) => onChange({ ...form, [rate]: text })}
          error={problemOf(readRate(form[rate], rate === 'bytes'))}
        />
      ))}
    </div>
  );
}

interface Props extends Pick<FieldsProps, 'placeholder'> {
  limits: RateLimits;
  lead: string;
  save: (patch: Partial<RateLimits>) => Promise<void>;
  onClose: () => void;
}

/** Changes the rates of an account or a user. */
export function RateLimitsDialog({ limits, lead, placeholder, save, onClose }: Props) {
  const call = useCall();
  // A refresh while the dialog is open must not turn untouched fields into changes.
  const [before] = useState(limits);
  const [form, setForm] = useState(() => toRateForm(limits));
  const patch = ratesPatch(before, form);
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change rate limits"
      lead={lead}
      act="Change rate limits"
      blocked={rateProblem(form) ?? (Object.keys(patch).length > 0 ? null : 'Nothing is changed yet.')}
      call={call}
      onSubmit={async () => {
        if (!(await call.run(() => save(patch), patch))) return;
        noteDone('Rate limits changed.');
        onClose();
      }}
    >
      <RateFields form={form} onChange={setForm} placeholder={placeholder} />
    </FormDialog>
  );
}
