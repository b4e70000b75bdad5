import { useMemo, useState } from 'react';
import { count } from '../lib/format';
import { withLetters } from '../lib/json-layout';
import { Button } from './Button';
import { Code } from './Code';

/** Colouring makes several elements a line; beyond this many characters the page would be slow. */
const FIRST_SHOWN = 65_536;

/** A payload or value of any length. A long one shows its start and says so, and all of it on request. */
export function PayloadCode({ text: raw, json, label }: { text: string; json: boolean; label: string }) {
  const [all, setAll] = useState(false);
  const text = useMemo(() => (json ? withLetters(raw) : raw), [json, raw]);
  const language = json ? 'json' : 'text';
  if (text.length <= FIRST_SHOWN)
    return <Code text={text === '' ? '(empty)' : text} language={language} label={label} />;
  if (all) {
    return (
      <pre className="code" tabIndex={0} role="region" aria-label={label}>
        <code>{text}</code>
      </pre>
    );
  }
  return (
    <>
      <div className="line wrap tiny ink3">
        <span className="grow">
          The first {count(FIRST_SHOWN)} of {count(text.length)} characters are shown. A copy has all of it.
        </span>
        <Button size="compact" onClick={() => setAll(true)}>
          Show all
        </Button>
      </div>
      <Code text={text.slice(0, FIRST_SHOWN)} language={language} label={label} />
    </>
  );
}
