import { useEffect, useRef, useState } from 'react';
import { type ExportFormat, exportMessages, MAX_EXPORT_BYTES, MAX_EXPORT_MESSAGES } from './api';
import { useWrite } from '../api/use-write';
import { bytes, count, plural } from '../lib/format';
import { saveFile } from '../lib/save-file';
import type { StreamSearch } from './search';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';

interface Props {
  account: string;
  stream: string;
  search: StreamSearch;
  onClose: () => void;
}

const HELP = {
  ndjson: 'One message a line, with its exact bytes.',
  csv: 'A cell that a spreadsheet would run as a formula gets an apostrophe in front.',
};

function scopeWords({ from, seq, time, subject, q }: StreamSearch): string {
  const start = from === 'sequence' && seq ? ` from ${count(seq)} on` : from === 'time' && time ? ` since ${time}` : '';
  const which = from === 'subjects' ? 'The last message of each subject' : 'All messages';
  return `${which}${subject ? ` on ${subject}` : ''}${start}${q ? ' that match the search' : ''}, oldest first.`;
}

export function ExportDialog({ account, stream, search, onClose }: Props) {
  const [format, setFormat] = useState<ExportFormat>('ndjson');
  const [read, setRead] = useState(0);
  const running = useRef<AbortController | null>(null);
  useEffect(() => () => running.current?.abort(), []);
  const exporting = useWrite({
    changes: ['audit'],
    send: async () => {
      running.current = new AbortController();
      const { signal } = running.current;
      const { file, ...result } = await exportMessages({
        account,
        stream,
        search,
        format,
        signal,
        onProgress: setRead,
      });
      saveFile(`${stream}.${format}`, file);
      return result;
    },
  });
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Export messages"
      lead={`${scopeWords(search)} A file ends after about ${count(MAX_EXPORT_MESSAGES)} messages or ${bytes(MAX_EXPORT_BYTES)}. The audit log records the export.`}
      act="Export messages"
      call={exporting.call}
      onSubmit={() =>
        exporting.mutate(undefined, {
          onSuccess: ({ messages, complete }) => {
            if (!complete) return;
            noteDone(`${plural(messages, 'message')} exported.`);
            onClose();
          },
        })
      }
    >
      <Choice
        label="Format"
        short
        value={format}
        onChange={setFormat}
        help={HELP[format]}
        options={[
          { value: 'ndjson', label: 'NDJSON' },
          { value: 'csv', label: 'CSV' },
        ]}
      />
      {exporting.isPending ? <p role="status">{plural(read, 'message')} read</p> : null}
      {exporting.data?.complete === false ? (
        <Note tone="watch" role="alert" title={`The file ends after ${plural(exporting.data.messages, 'message')}.`}>
          For the rest, start from the sequence behind its last line and export again.
        </Note>
      ) : null}
    </FormDialog>
  );
}
