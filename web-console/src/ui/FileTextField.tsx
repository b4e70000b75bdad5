import { useRef, useState } from 'react';
import { fileText } from '../lib/file-text';
import { bytes } from '../lib/format';
import { Button } from './Button';
import { Field } from './Field';

const MAX_FILE_BYTES = 1 << 20;

interface Props {
  label: string;
  value: string;
  onChange: (value: string) => void;
  rows?: number;
  help?: React.ReactNode;
  error?: React.ReactNode;
  placeholder?: string;
  optional?: boolean;
}

/** Text that is pasted or loaded from a file. */
export function FileTextField({ value, onChange, rows = 3, placeholder, ...field }: Props) {
  const picker = useRef<HTMLInputElement>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const error = problem ?? field.error;
  const change = (text: string) => {
    setProblem(null);
    onChange(text);
  };
  const load = async (file: File) => {
    if (file.size > MAX_FILE_BYTES) return setProblem(`${file.name} is larger than ${bytes(MAX_FILE_BYTES)}.`);
    const text = fileText(new Uint8Array(await file.arrayBuffer()));
    if (text === null) setProblem(`${file.name} is not a text file in UTF-8 or UTF-16.`);
    else change(text);
  };
  return (
    <Field {...field} error={error}>
      {(id, described) => (
        <>
          <span className={error ? 'input mono lines wrong' : 'input mono lines'}>
            <textarea
              id={id}
              rows={rows}
              wrap="off"
              autoComplete="off"
              spellCheck={false}
              placeholder={placeholder}
              aria-describedby={described}
              aria-invalid={error ? true : undefined}
              value={value}
              onChange={(event) => change(event.target.value)}
            />
          </span>
          <div>
            <Button size="compact" onClick={() => picker.current?.click()}>
              Load a file<span className="vh"> into {field.label}</span>
            </Button>
          </div>
          <input
            ref={picker}
            type="file"
            hidden
            onChange={({ target }) => {
              const file = target.files?.[0];
              if (file) load(file).catch(() => setProblem(`${file.name} could not be read.`));
              target.value = '';
            }}
          />
        </>
      )}
    </Field>
  );
}
