import { Link } from '@tanstack/react-router';
import { useMemo } from 'react';
import { valueDiff } from '../buckets/value-diff';
import { useHere } from '../frame/here';
import { useDebounced } from '../lib/use-debounced';
import { Code } from '../ui/Code';
import { Field } from '../ui/Field';
import { TrimmedInput } from '../ui/TrimmedInput';
import { useMatchingSchemas } from './api';

const MAX_DIFF_CHARACTERS = 65_536;

export function SchemaDiff({ before, after, label }: { before: string; after: string; label: string }) {
  const diff = useMemo(() => valueDiff(before, after), [before, after]);
  if (diff === '') return <p className="small ink3">There is no difference.</p>;
  if (diff === null || diff.length > MAX_DIFF_CHARACTERS)
    return <p className="small ink3">The difference is too large to show.</p>;
  return <Code text={diff} language="diff" label={label} />;
}

export function BoundStreams({ streams }: { streams: readonly string[] }) {
  const account = useHere().account.id;
  if (streams.length === 0) return <span className="ink3">no stream</span>;
  return (
    <span className="line wrap list-of">
      {streams.map((stream) => (
        <Link
          key={stream}
          className="mono break"
          to="/accounts/$account/streams/$stream"
          params={{ account, stream }}
          search={{ tab: 'schemas' }}
        >
          {stream}
        </Link>
      ))}
    </span>
  );
}

/** A schema name, with the registered ones as suggestions. */
export function SchemaNameField({
  label,
  value,
  onChange,
}: {
  label: string;
  value: string;
  onChange: (name: string) => void;
}) {
  const matching = useMatchingSchemas(useHere().account.id, useDebounced(value, 250)).data;
  return (
    <Field label={label} help={matching?.length === 0 ? 'No registered schema matches.' : undefined}>
      {(id, described) => (
        <span className="input mono">
          <TrimmedInput id={id} list={`${id}-names`} aria-describedby={described} value={value} onChange={onChange} />
          <datalist id={`${id}-names`}>
            {matching?.map(({ name }) => (
              <option key={name} value={name} />
            ))}
          </datalist>
        </span>
      )}
    </Field>
  );
}
