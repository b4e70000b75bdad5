import { useState } from 'react';
import { api, body } from '../api/client';
import type { MessageSend, PublishResult } from './api';
import { useWrite } from '../api/use-write';
import { count } from '../lib/format';
import { type Draft, draftCommand, readDraft } from './draft';
import { problemOf, valueOf } from '../lib/typed/reading';
import { Command } from '../ui/Copy';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';
import { MessageFields } from './MessageFields';

export function usePublish(account: string) {
  return useWrite({
    changes: ['messages', 'stream'],
    send: async (message: MessageSend, header) =>
      body(await api.POST('/v1/accounts/{account}/messages', { params: { path: { account }, header }, body: message })),
  });
}

export function publishedWords({ outcome, stream, seq, duplicate }: PublishResult): string {
  if (outcome === 'no_stream') return 'Not stored: no stream takes this subject. Only present subscribers got it.';
  if (!stream) return 'Published, but no stream confirmed that it stored the message.';
  if (duplicate) return `Not stored again: message ${count(seq ?? 0)} of ${stream} has the same Nats-Msg-Id.`;
  return `Stored in ${stream} as message ${count(seq ?? 0)}.`;
}

export const leftOutWords = (names: readonly string[]): string | undefined =>
  names.length ? `Left out, because the broker would act on them: ${names.join(', ')}.` : undefined;

export interface Publishing {
  draft: Draft;
  /** Headers of the original; absent for a new message. */
  leftOut?: string[];
}

export function PublishDialog({ account, what, onClose }: { account: string; what: Publishing; onClose: () => void }) {
  const [draft, setDraft] = useState(what.draft);
  const publish = usePublish(account);
  const reading = readDraft(draft);
  const command = draftCommand(draft, 'pub');
  const submit = () => {
    const message = valueOf(reading);
    if (!message) return;
    publish.mutate(message, {
      onSuccess: (result) => {
        if (result.outcome !== 'stored') return;
        noteDone(publishedWords(result));
        onClose();
      },
    });
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={what.leftOut ? 'Edit and republish' : 'Publish a message'}
      lead={
        what.leftOut ? 'This publishes a new message to every subscriber and consumer. The original stays.' : undefined
      }
      act="Publish message"
      blocked={problemOf(reading) ?? null}
      call={publish.call}
      onSubmit={submit}
    >
      <MessageFields draft={draft} onChange={setDraft} headersHelp={leftOutWords(what.leftOut ?? [])} />
      {command ? <Command>{command}</Command> : null}
      {publish.data && publish.data.outcome !== 'stored' ? (
        <Note tone="watch" role="alert" title={publishedWords(publish.data)} />
      ) : null}
    </FormDialog>
  );
}
