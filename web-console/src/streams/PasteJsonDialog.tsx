import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body, dryBody } from '../api/client';
import type { StreamCreate } from '../api/types';
import { useDryRun } from '../api/use-dry-run';
import { useWrite } from '../api/use-write';
import { noteDone } from '../ui/done-notes';
import { FileTextField } from '../ui/FileTextField';
import { FormDialog } from '../ui/FormDialog';
import { fromStream, streamSentence } from './stream-model';

/** Creates a stream from JSON. The API reads the text itself, so no setting or digit is lost to the form. */
export function PasteJsonDialog({ account, onClose }: { account: string; onClose: () => void }) {
  const navigate = useNavigate();
  const [typed, setTyped] = useState('');
  // Web pages and mails indent with spaces that do not break.
  const text = typed.trim().replace(/^[ \t\u00a0]+/gm, (indent) => ' '.repeat(indent.length));
  const path = { account };
  const asTyped = { body: {} as StreamCreate, bodySerializer: () => text };
  const dryRun = useDryRun(['stream-json', account, text], text ? 'yes' : 'none', async () =>
    dryBody(
      await api.POST('/v1/accounts/{account}/streams', { params: { path, query: { dry_run: true } }, ...asTyped }),
    ),
  );
  const creating = useWrite({
    changes: ['streams', 'account', 'onboarding'],
    send: async (_: string, header) =>
      body(await api.POST('/v1/accounts/{account}/streams', { params: { path, header }, ...asTyped })),
  });
  const planned = dryRun.state === 'fits' ? dryRun.answer.stream : null;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Create a stream from JSON"
      lead="Takes the output of nats stream info --json, a configuration file of the nats CLI, or a stream as the REST API shows it. Messages and consumers are not copied."
      act="Create stream"
      blocked={text ? null : 'Paste JSON or load a file first.'}
      call={creating.call}
      onSubmit={() =>
        creating.mutate(text, {
          onSuccess: ({ name }) => {
            noteDone(`Stream ${name} created.`);
            void navigate({ to: '/accounts/$account/streams/$stream', params: { account, stream: name } });
          },
        })
      }
    >
      <FileTextField
        label="JSON"
        rows={12}
        value={typed}
        onChange={setTyped}
        placeholder={'{"name": "ORDERS", "subjects": ["orders.>"]}'}
        error={dryRun.state === 'refused' ? dryRun.error.message : null}
      />
      <p role="status" className="ink2">
        {planned ? (
          <>
            <span className="mono break">{planned.name}</span>: {streamSentence(fromStream(planned))}
          </>
        ) : null}
      </p>
    </FormDialog>
  );
}
