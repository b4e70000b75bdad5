import { useState } from 'react';
import type { FindingKind } from '../advisor/api';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, More, PlainField, SelectField } from '../ui/FormFields';
import { CountField, DurationField, PercentField, SizeField } from '../ui/TypedFields';
import { type Channel, type Metric, type Rule, useSaveRule } from './api';
import { channelWords } from './channel-types';
import { FINDINGS, METRICS, readRule, type RuleForm, toRuleForm } from './rule-form';
import { ConsumerTarget, StreamTarget } from './RuleTargets';

const WATCHED = [
  { value: '', label: 'Findings of the advisor' },
  ...Object.entries(METRICS).map(([value, { label }]) => ({ value, label })),
];

interface Props {
  account: string;
  /** Null creates one. */
  rule: Rule | null;
  channels: readonly Channel[];
  onClose: () => void;
}

const toggled = <T,>(list: readonly T[], item: T, on: boolean) =>
  on ? [...list, item] : list.filter((one) => one !== item);

export function RuleDialog({ account, rule, channels, onClose }: Props) {
  const save = useSaveRule(account, rule);
  const [form, setForm] = useState(() => toRuleForm(rule));
  const change = (part: Partial<RuleForm>) => setForm({ ...form, ...part });
  const { problems, body } = readRule({
    ...form,
    channels: form.channels.filter((id) => channels.some((channel) => channel.id === id)),
  });
  const reasons = save.call.error?.fieldReasons ?? {};
  const field = (name: 'name' | 'stream' | 'consumer' | 'threshold' | 'duration') => ({
    value: form[name],
    onChange: (text: string) => change({ [name]: text }),
    error: (form[name] && name !== 'stream' && name !== 'consumer' ? problems[name] : null) ?? reasons[name],
  });
  const of = form.metric ? METRICS[form.metric].of : 'consumer';
  const act = rule ? 'Change rule' : 'Create rule';
  const done = () => {
    noteDone(`Rule ${form.name} ${rule ? 'changed' : 'created'}.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={act}
      lead="Each channel gets one notice when the rule fires and one when that ends."
      act={act}
      blocked={Object.values(problems).find(Boolean) ?? null}
      call={save.call}
      onSubmit={() => save.mutate(body, { onSuccess: done })}
    >
      <PlainField label="Name" placeholder="Storage full" autoFocus {...field('name')} />
      <SelectField
        label="Watch"
        value={form.metric}
        options={WATCHED}
        onChange={(metric) => change({ metric: metric as Metric | '', share: false, threshold: '' })}
      />
      {form.metric ? (
        <Threshold form={form} metric={form.metric} change={change} field={field('threshold')} />
      ) : (
        <More
          title={form.findings.length ? 'Only these kinds' : 'All but advice; choose kinds'}
          open={form.findings.length > 0}
        >
          {(Object.keys(FINDINGS) as FindingKind[]).map((kind) => (
            <CheckField
              key={kind}
              text={FINDINGS[kind]}
              checked={form.findings.includes(kind)}
              onChange={(on) => change({ findings: toggled(form.findings, kind, on) })}
            />
          ))}
        </More>
      )}
      {of === 'account' ? null : (
        <div className="pair stacks">
          <StreamTarget account={account} form={form} {...field('stream')} />
          {of === 'consumer' ? <ConsumerTarget account={account} form={form} {...field('consumer')} /> : null}
        </div>
      )}
      <DurationField
        label="Fire after"
        optional
        unit="minutes"
        placeholder="at once"
        help="How long the condition must hold. A bare number is minutes."
        {...field('duration')}
      />
      <div className="stack" role="group" aria-label="Send to">
        <span className="label">Send to</span>
        {channels.map(({ id, name, ...to }) => (
          <CheckField
            key={id}
            text={name}
            help={<span className="break">{channelWords(to)}</span>}
            checked={form.channels.includes(id)}
            onChange={(on) => change({ channels: toggled(form.channels, id, on) })}
          />
        ))}
        {form.channels.length === 0 ? (
          <span className="small ink2">
            Without a channel, its alerts show only in the console.
            {channels.length === 0 ? ' Add one under Channels.' : null}
          </span>
        ) : null}
      </div>
      {rule ? (
        <CheckField
          text="Switched on"
          help="Switching it off closes its alerts."
          checked={form.enabled}
          onChange={(enabled) => change({ enabled })}
        />
      ) : null}
    </FormDialog>
  );
}

interface ThresholdProps {
  form: RuleForm;
  metric: Metric;
  change: (part: Partial<RuleForm>) => void;
  field: { value: string; onChange: (text: string) => void; error: string | undefined };
}

function Threshold({ form, metric, change, field }: ThresholdProps) {
  const { unit, limited } = METRICS[metric];
  const props = { ...field, label: 'Threshold', placeholder: '' };
  return (
    <>
      <div className="pair stacks">
        <Choice
          label="Fire when it is"
          short
          value={form.operator}
          options={[
            { value: 'above', label: 'Above' },
            { value: 'below', label: 'Below' },
          ]}
          onChange={(operator) => change({ operator })}
        />
        <Choice
          label="Compared with"
          short
          value={form.share ? 'share' : 'fixed'}
          options={[
            { value: 'fixed', label: 'A value' },
            { value: 'share', label: '% of the limit', ...(limited ? {} : { blocked: 'This figure has no limit.' }) },
          ]}
          onChange={(kind) => change({ share: kind === 'share', threshold: '' })}
        />
      </div>
      {form.share ? (
        <PercentField {...props} help="It never fires where no limit is set." />
      ) : unit === 'bytes' ? (
        <SizeField {...props} unit="MiB" placeholder="500 MiB" />
      ) : unit === 'seconds' ? (
        <DurationField {...props} unit="minutes" placeholder="10 minutes" />
      ) : (
        <CountField {...props} />
      )}
    </>
  );
}
