import { useState } from 'react';
import type { ListFile } from '../api/list-file';
import { plural } from '../lib/format';
import { saveFile } from '../lib/save-file';
import { useCall } from '../lib/use-call';
import { Button } from './Button';
import { noteDone } from './done-notes';

interface Props {
  /** The file's name without its extension. */
  name: string;
  read: () => Promise<ListFile>;
}

/** For the foot of a list: saves all rows that match its filters, not only those shown. */
export function DownloadList({ name, read }: Props) {
  const call = useCall();
  const [gap, setGap] = useState<string | null>(null);
  const download = async () => {
    setGap(null);
    const file = await read();
    saveFile(`${name}.csv`, new Blob([file.text], { type: 'text/csv' }));
    if (file.gap) setGap(`The file is incomplete. ${file.gap}`);
    else noteDone(`${plural(file.rows, 'row')} downloaded.`);
  };
  const problem = call.error ? `Nothing was downloaded. ${call.error.message}` : gap;
  return (
    <>
      <Button
        size="compact"
        blocked={call.busy ? 'The list is being read.' : null}
        onClick={() => void call.run(download)}
      >
        Download CSV
      </Button>
      {problem ? (
        <span className="error-line" role="alert">
          {problem}
        </span>
      ) : null}
    </>
  );
}
