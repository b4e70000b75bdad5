import { IconUpload } from '@tabler/icons-react';
import { useEffect, useRef, useState } from 'react';
import { findObject, MAX_UPLOAD_BYTES, uploadObject, type UploadProgress } from './api';
import type { ObjectItem } from '../api/types';
import { useWrite } from '../api/use-write';
import { useHere } from '../frame/here';
import { bytes } from '../lib/format';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import '../messages/messages.css';

interface Order {
  file: File;
  name: string;
  replace: boolean;
}

/** The button that uploads a file under its name, with the progress. It asks before it replaces an object. */
export function ObjectUpload({
  account,
  bucket,
  blocked,
}: {
  account: string;
  bucket: string;
  blocked: string | null;
}) {
  const { me } = useHere();
  const picker = useRef<HTMLInputElement>(null);
  const running = useRef<AbortController | null>(null);
  const [progress, setProgress] = useState<UploadProgress | null>(null);
  const [taken, setTaken] = useState<{ file: File; by: ObjectItem } | null>(null);
  const [name, setName] = useState('');
  useEffect(() => () => running.current?.abort(), []);
  const upload = useWrite({
    changes: ['object-items', 'object-bucket', 'objects'],
    send: async (order: Order) => {
      if (order.file.size > MAX_UPLOAD_BYTES) {
        throw new Error(`${order.name} has more than the 1 GiB that can be uploaded here. Use nats object put.`);
      }
      running.current = new AbortController();
      const { signal } = running.current;
      setProgress(null);
      const by = order.replace ? null : await findObject({ account, bucket, name: order.name });
      if (by) {
        setName(order.name);
        setTaken({ file: order.file, by });
        return;
      }
      await uploadObject({ ...order, account, bucket, csrf: me.csrf_token, signal, onProgress: setProgress });
      noteDone(`Object ${order.name} uploaded and verified.`);
    },
  });
  const replaces = name === taken?.by.name;

  return (
    <>
      {upload.isPending ? (
        <span className="line wrap small ink2 message-status" style={{ marginBottom: 0 }}>
          <span className="break">
            {progress?.step ?? 'Checking'} {upload.variables.name}
          </span>
          <progress aria-label="Upload" value={progress?.bytes ?? 0} max={upload.variables.file.size || 1} />
          <Button
            size="compact"
            onClick={() => {
              running.current?.abort();
              upload.reset();
            }}
          >
            Cancel
          </Button>
        </span>
      ) : null}
      <span className="to-end">
        <Button
          look="primary"
          blocked={blocked ?? (upload.isPending ? 'An upload is under way.' : null)}
          onClick={() => picker.current?.click()}
        >
          <IconUpload size={15} stroke={1.8} aria-hidden="true" />
          Upload object
        </Button>
      </span>
      <input
        ref={picker}
        type="file"
        hidden
        onChange={({ target }) => {
          const file = target.files?.[0];
          if (file) upload.mutate({ file, name: file.name, replace: false });
          target.value = '';
        }}
      />
      {upload.call.error ? (
        <div style={{ flexBasis: '100%' }}>
          <ErrorLine error={upload.call.error} />
        </div>
      ) : null}
      {taken ? (
        <FormDialog
          opened
          onClose={() => setTaken(null)}
          title="An object has this name"
          lead={`${taken.by.name} has ${bytes(taken.by.size)}, and your file ${bytes(taken.file.size)}. Replacing it has no undo; another name keeps both.`}
          act={replaces ? 'Replace object' : 'Upload object'}
          danger={replaces}
          blocked={name ? null : 'A name is needed.'}
          call={upload.call}
          onSubmit={() => {
            setTaken(null);
            upload.mutate({ file: taken.file, name, replace: replaces });
          }}
        >
          <PlainField label="Name" mono autoFocus value={name} onChange={setName} />
        </FormDialog>
      ) : null}
    </>
  );
}
