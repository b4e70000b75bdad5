import { useEffect, useRef, useState } from 'react';
import { type ApiError, asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import { useHere } from '../frame/here';
import { big, bytes, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { Field } from '../ui/Field';
import { SelectField } from '../ui/FormFields';
import { type State, StateMark } from '../ui/StateMark';
import { type AccountImport, type ImportedStream, importFile, streamsBefore } from './account-data';

const REPLICAS = [
  { value: '', label: 'As exported' },
  { value: '1', label: '1 for every stream' },
  { value: '3', label: '3 for every stream' },
];

const RESULTS: Record<ImportedStream['result'], [State, string]> = {
  failed: ['fault', 'Failed'],
  skipped: ['watch', 'Skipped'],
  not_reached: ['stale', 'Not reached'],
  imported: ['steady', 'Imported'],
  already_imported: ['steady', 'Imported before'],
};

const rank = (stream: ImportedStream) => Object.keys(RESULTS).indexOf(stream.result);

type Run =
  | { step: 'ready' }
  | { step: 'sending'; bytes: number }
  | { step: 'stopped' }
  | { step: 'answered'; report: AccountImport }
  | { step: 'failed'; error: ApiError };

/** Streams that need attention come first. */
function Results({ streams }: { streams: readonly ImportedStream[] }) {
  if (streams.length === 0) return null;
  return (
    <ul className="stack" aria-label="What became of each stream" style={{ listStyle: 'none', padding: 0, margin: 0 }}>
      {streams
        .toSorted((a, b) => rank(a) - rank(b))
        .map(({ name, result, reason, messages, consumers, notes }) => (
          <li key={name} className="small">
            <div className="line">
              <span className="grow mono break">{name}</span>
              <StateMark state={RESULTS[result][0]}>{RESULTS[result][1]}</StateMark>
            </div>
            <p className="ink2 break">
              {messages === null
                ? reason
                : `${plural(big(messages), 'message')}, ${plural(consumers ?? 0, 'consumer')}.`}{' '}
              {notes.join(' ')}
            </p>
          </li>
        ))}
    </ul>
  );
}

function Outcome({ run, size }: { run: Run; size: number }) {
  switch (run.step) {
    case 'ready':
      return null;
    case 'sending':
      return (
        <div className="stack small" role="status">
          <progress aria-label="Import" value={run.bytes} max={size || 1} style={{ width: '100%' }} />
          {run.bytes < size ? `${bytes(run.bytes)} of ${bytes(size)} sent.` : 'Loading the last streams.'} Keep this
          page open.
        </div>
      );
    case 'stopped':
      return <p role="status">The import was stopped. Import the same file again to add the remaining streams.</p>;
    case 'failed':
      return (
        <>
          <ErrorLine error={run.error} />
          <Results streams={streamsBefore(run.error)} />
        </>
      );
    case 'answered':
      return (
        <>
          <p role="status" className="bold">
            Every stream of the file is in this account.
          </p>
          <Results streams={run.report.streams} />
        </>
      );
  }
}

export function ImportDialog({ account, onClose }: { account: string; onClose: () => void }) {
  const { me } = useHere();
  const refresh = useRefresh();
  const [file, setFile] = useState<File>();
  const [replicas, setReplicas] = useState('');
  const [run, setRun] = useState<Run>({ step: 'ready' });
  const running = useRef<AbortController | null>(null);
  useEffect(() => () => running.current?.abort(), []);
  const sending = run.step === 'sending';
  const complete = run.step === 'answered';

  const start = async (chosen: File) => {
    running.current = new AbortController();
    const { signal } = running.current;
    const onProgress = (sent: number) => setRun({ step: 'sending', bytes: sent });
    onProgress(0);
    try {
      const report = await importFile({ account, file: chosen, replicas, csrf: me.csrf_token, signal, onProgress });
      setRun({ step: 'answered', report });
    } catch (failure) {
      setRun(signal.aborted ? { step: 'stopped' } : { step: 'failed', error: asApiError(failure) });
    }
    await refresh('account', 'streams', 'consumers', 'kv', 'objects');
  };
  const close = sending ? () => running.current?.abort() : onClose;

  return (
    <Dialog
      opened
      onClose={close}
      easyToClose={!sending}
      closeLabel={sending ? 'Stop the import' : 'Close'}
      title="Import data"
      lead="Adds the streams and buckets of an export with their consumers. Nothing in this account is overwritten or deleted."
      foot={
        <>
          {complete ? null : (
            <Button
              look="primary"
              blocked={sending ? 'The import is under way.' : file ? null : 'Choose a file first.'}
              onClick={() => file && void start(file)}
            >
              Import file
            </Button>
          )}
          <Button look={complete ? 'primary' : 'ghost'} onClick={close}>
            {sending ? 'Stop' : complete ? 'Done' : 'Cancel'}
          </Button>
        </>
      }
    >
      <div className="stack" style={{ display: sending || complete ? 'none' : undefined }}>
        <Field label="Export file" help="The ZIP file as it was downloaded.">
          {(id) => (
            <input
              id={id}
              type="file"
              accept=".zip,application/zip"
              onChange={({ target }) => setFile(target.files?.[0])}
            />
          )}
        </Field>
        <SelectField label="Replicas" value={replicas} onChange={setReplicas} options={REPLICAS} />
      </div>
      <Outcome run={run} size={file?.size ?? 0} />
    </Dialog>
  );
}
