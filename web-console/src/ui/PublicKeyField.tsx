import { useState } from 'react';
import { KEY_PREFIXES, type KeyKind, looksLikeSeed, publicKeyProblem } from '../lib/nkey';
import { PlainField } from './FormFields';

type Props = React.ComponentProps<typeof PlainField> & { kind: KeyKind };

/** A field for a public nkey. A seed is cleared before the form gets it. `error` replaces the check of the key. */
export function PublicKeyField({ kind, value, onChange, error, ...field }: Props) {
  const [cleared, setCleared] = useState(false);
  const prefix = KEY_PREFIXES[kind];
  const warning = `That was a seed, which is secret. It was cleared and not sent. Paste the public key, which starts with ${prefix}.`;
  const problem = error === undefined && value ? publicKeyProblem(value, kind) : error;
  return (
    <PlainField
      {...field}
      mono
      placeholder={`${prefix}…`}
      value={value}
      error={cleared ? <span role="alert">{warning}</span> : problem}
      onChange={(text) => {
        const seed = looksLikeSeed(text);
        setCleared(seed);
        onChange(seed ? '' : text);
      }}
    />
  );
}
