import { useEffect, useRef, useState } from 'react';
import { useWrite } from '../api/use-write';
import { fileText } from '../lib/file-text';
import { bytes, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { noteDone } from '../ui/done-notes';
import { Field } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';
import { ImportRun, type Part, partsOf } from './import-run';

interface Props {
  account: string;
  stream: string;
  onClose: () => void;
}

/** Holds the largest file that the console exports. */
const MAX_FILE_BYTES = 256 << 20;

type Chosen = { name: string; parts: Part[] } | { name: string; problem: string };

async function readFile(file: File): Promise<Chosen> {
  const { name } = file;
  if (file.size > MAX_FILE_BYTES)
    return { name, problem: `It is larger than ${bytes(MAX_FILE_BYTES)}. Split it by lines.` };
  const text = fileText(new Uint8Array(await file.arrayBuffer()));
  if (text === null) return { name, problem: 'It is not a text file in UTF-8 or UTF-16.' };
  return text.trim() ? { name, parts: partsOf(text) } : { name, problem: 'It is empty.' };
}

function FileField({ chosen, onChoose }: { chosen: Chosen | null; onChoose: (chosen: Chosen) => void }) {
  const picker = useRef<HTMLInputElement>(null);
  return (
    <Field label="File" help="An export in NDJSON." error={chosen && 'problem' in chosen ? chosen.problem : null}>
      {(id, described) => (
        <span className="line wrap">
          <Button aria-describedby={described} onClick={() => picker.current?.click()}>
            Choose a file
          </Button>
          <span className="mono break">{chosen?.name}</span>
          <input
            id={id}
            ref={picker}
            type="file"
            hidden
            onChange={({ target }) => {
              const file = target.files?.[0];
              if (file)
                readFile(file).then(onChoose, () => onChoose({ name: file.name, problem: 'It could not be read.' }));
              target.value = '';
            }}
          />
        </span>
      )}
    </Field>
  );
}

function Leftovers({ result, onClose }: { result: ImportRun['result']; onClose: () => void }) {
  return (
    <Dialog
      opened
      onClose={onClose}
      title={`${plural(result.imported, 'message')} imported`}
      foot={<Button onClick={onClose}>Close</Button>}
    >
      <div className="stack">
        {result.duplicates ? (
          <Note tone="watch" title={`${plural(result.duplicates, 'message')} not stored again.`}>
            The stream has seen the same Nats-Msg-Id within its duplicate window.
          </Note>
        ) : null}
        {result.dropped_headers.length ? (
          <Note tone="watch" title="Headers that instructed the first stream were left out.">
            <span className="mono break">{result.dropped_headers.join(', ')}</span>
          </Note>
        ) : null}
      </div>
    </Dialog>
  );
}

export function ImportDialog({ account, stream, onClose }: Props) {
  const [chosen, setChosen] = useState<Chosen | null>(null);
  const [prefix, setPrefix] = useState('');
  // A run that has stored something is continued, and its file and prefix stay.
  const [begun, setBegun] = useState<{ run: ImportRun; imported: number } | null>(null);
  const running = useRef<AbortController | null>(null);
  useEffect(() => () => running.current?.abort(), []);
  const parts = chosen && 'parts' in chosen ? chosen.parts : null;
  const importing = useWrite({
    changes: ['messages', 'stream', 'streams', 'audit'],
    send: async () => {
      const run = begun?.run ?? new ImportRun({ account, stream }, parts ?? [], prefix.trim());
      running.current = new AbortController();
      const { signal } = running.current;
      const whole = await run.run(signal, () => setBegun(run.begun ? { run, imported: run.result.imported } : null));
      const { imported, duplicates, dropped_headers } = run.result;
      if (!whole) noteDone(`The import stopped after ${plural(imported, 'message')}.`);
      else if ((duplicates || dropped_headers.length) && !signal.aborted) return run.result;
      else noteDone(`${plural(imported, 'message')} imported.`);
      if (!signal.aborted) onClose();
      return null;
    },
  });
  if (importing.data) return <Leftovers result={importing.data} onClose={onClose} />;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Import messages"
      lead={`Publishes the messages of a file to ${stream}, in order. They get new sequences and times, and reach its consumers and any subscribers.`}
      act={begun && !importing.isPending ? 'Go on from there' : 'Import messages'}
      back={begun ? 'Stop' : 'Cancel'}
      blocked={parts ? null : 'Choose a file first.'}
      call={importing.call}
      onSubmit={() => importing.mutate()}
    >
      {begun || importing.isPending ? (
        <p role="status">
          {begun ? `${plural(begun.imported, 'message')} imported from` : 'Checking'}{' '}
          <span className="mono break">{chosen?.name}</span>
        </p>
      ) : (
        <>
          <FileField chosen={chosen} onChoose={setChosen} />
          <Field label="Subject prefix" optional help="The prefix “copy” turns orders.eu into copy.orders.eu.">
            {(id, described) => (
              <span className="input mono">
                <input
                  id={id}
                  aria-describedby={described}
                  autoComplete="off"
                  spellCheck={false}
                  value={prefix}
                  onChange={(event) => setPrefix(event.target.value)}
                />
              </span>
            )}
          </Field>
        </>
      )}
    </FormDialog>
  );
}
