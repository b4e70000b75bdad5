import { useId } from 'react';
import { useConsumerSummaries, useStreamSummaries } from '../api/health';
import { Field } from '../ui/Field';
import { StateMark } from '../ui/StateMark';
import { TrimmedInput } from '../ui/TrimmedInput';
import type { RuleForm } from './rule-form';

interface Input {
  value: string;
  onChange: (text: string) => void;
  error: string | undefined;
}

interface Props extends Input {
  account: string;
  form: RuleForm;
}

const PAGE = { sort: 'name', 'page[size]': 500 } as const;

export function StreamTarget({ account, form, ...input }: Props) {
  const streams = useStreamSummaries(account, { ...PAGE, 'filter[view]': 'all' });
  const field = form.metric === 'stream_bytes' ? 'max_bytes' : form.metric === 'stream_messages' ? 'max_msgs' : null;
  return (
    <NameField
      {...input}
      label="Stream"
      rows={(streams.data ?? []).map((one) => ({ name: one.name, limited: field !== null && one[field] > 0 }))}
      complete={streams.first?.sample.complete === true && !streams.hasNextPage}
      limit={form.share ? field : null}
    />
  );
}

export function ConsumerTarget({ account, form, ...input }: Props) {
  const consumers = useConsumerSummaries(account, PAGE);
  return (
    <NameField
      {...input}
      label="Consumer"
      rows={(consumers.data ?? [])
        .filter((one) => !form.stream || one.stream_name === form.stream)
        .map((one) => ({ name: one.name, limited: one.max_ack_pending > 0 }))}
      complete={consumers.first?.sample.complete === true && !consumers.hasNextPage}
      limit={form.share ? 'max_ack_pending' : null}
    />
  );
}

interface NameProps extends Input {
  label: string;
  rows: readonly { name: string; limited: boolean }[];
  /** Whether `rows` has all that exist. */
  complete: boolean;
  /** The setting that the rule's percentage refers to. */
  limit: string | null;
}

function warningOf({ label, value, rows, limit }: NameProps): string | null {
  const covered = rows.filter(({ name }) => !value || name === value);
  if (value && covered.length === 0) {
    const meant = rows.find(({ name }) => name.toLowerCase() === value.toLowerCase());
    return `there is no ${label.toLowerCase()} ${value}.${meant ? ` Did you mean ${meant.name}?` : ''}`;
  }
  return limit && covered.length > 0 && !covered.some(({ limited }) => limited) ? `${limit} is not set.` : null;
}

/** Offers the existing names. Another name is allowed, since its stream or consumer may be made later. */
function NameField(props: NameProps) {
  const { label, value, onChange, error, rows, complete } = props;
  const list = useId();
  const warning = complete ? warningOf(props) : null;
  const help = warning && (
    <span className="break">
      <StateMark state="watch" size={10} hidden="Warning" /> The rule cannot fire: {warning}
    </span>
  );
  return (
    <Field label={label} optional error={error} help={help}>
      {(id, described) => (
        <span className={error ? 'input mono wrong' : 'input mono'}>
          <TrimmedInput
            id={id}
            list={list}
            placeholder={`every ${label.toLowerCase()}`}
            aria-describedby={described}
            aria-invalid={error ? true : undefined}
            value={value}
            onChange={onChange}
          />
          <datalist id={list}>
            {[...new Set(rows.map(({ name }) => name))].map((name) => (
              <option key={name} value={name} />
            ))}
          </datalist>
        </span>
      )}
    </Field>
  );
}
