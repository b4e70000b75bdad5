import { useState } from 'react';
import { api, body as bodyOf } from '../api/client';
import { useRefresh } from '../api/queries';
import type { Export } from '../api/types';
import { changesOf, toPatch } from '../lib/changes';
import { EMPTY_EXPORT, exportErrors, type ExportForm, fromExport, toExport } from './sharing-model';
import { useCall } from '../lib/use-call';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, Locked, More, PlainField } from '../ui/FormFields';
import { noteDone } from '../ui/done-notes';
import { CountField, PercentField } from '../ui/TypedFields';
import { useExportShare } from './use-export-share';

interface Props {
  account: string;
  start: Export | null;
  taken: readonly string[];
  onClose: () => void;
}

export function ExportDialog({ account, start, taken, onClose }: Props) {
  const refresh = useRefresh();
  const call = useCall();
  const [form, setForm] = useState<ExportForm>(start ? fromExport(start) : EMPTY_EXPORT);
  const [tried, setTried] = useState(false);
  const [sharing, setSharing] = useState(false);
  // Set when the export is made and its share is not: pressing again repeats only what is missing.
  const [made, setMade] = useState<Export | null>(null);
  const [retrying, setRetrying] = useState(false);
  const target = useExportShare(account, form.subject, []);
  const shares = sharing && !start && form.tokenRequired;
  const errors = exportErrors(form, taken.filter((name) => name !== (start ?? made)?.name));
  const reasons = call.error?.fieldReasons ?? {};
  const set = <K extends keyof ExportForm>(field: K) => (value: ExportForm[K]) => setForm((before) => ({ ...before, [field]: value }));
  const shown = (field: keyof ExportForm) => (tried || form[field] ? errors[field] : undefined);
  const list = start ? changesOf(toExport(fromExport(start)), toExport(form)) : [];

  const submit = async () => {
    setTried(true);
    setRetrying(made !== null);
    if (Object.keys(errors).length) return;
    const body = toExport(form);
    const done = await call.run(async (key) => {
      if (start) {
        await api.PATCH('/v1/exports/{export}', {
          params: { path: { export: start.id }, header: { 'If-Match': start.etag } },
          body: toPatch(list),
          headers: { 'Content-Type': 'application/merge-patch+json' },
        });
      } else {
        const header = { 'Idempotency-Key': key };
        const entry = made ?? (bodyOf(await api.POST('/v1/accounts/{account}/exports', { params: { path: { account }, header }, body })) as Export);
        if (shares) {
          setMade(entry);
          await target.send(entry, key);
        }
      }
    }, [body, shares && target.content]);
    await refresh('exports', 'shares', 'imports', 'offers');
    if (!done) return;
    noteDone(`Export ${form.name} ${start ? 'changed' : shares ? `created and ${target.outcome}` : 'created'}.`);
    onClose();
  };

  if (made && (call.error || retrying)) {
    return (
      <FormDialog opened onClose={onClose} title={<>Export <span className="mono">{made.name}</span> is created</>} lead={target.unfinished ?? 'It is not shared yet.'} act={target.unfinished ? 'Create import' : 'Share with account'} back="Close" blocked={target.blocked} call={call} onSubmit={submit}>
        {target.fields}
      </FormDialog>
    );
  }
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={start ? <>Edit export <span className="mono">{start.name}</span></> : 'Create export'}
      lead={start && start.share_count > 0 ? `${start.share_count} ${start.share_count === 1 ? 'share depends' : 'shares depend'} on it. Importers of a subject that is no longer there get nothing.` : 'Nobody receives anything until an account imports it.'}
      act={start ? 'Save changes' : 'Create export'}
      blocked={start && list.length === 0 ? 'Nothing is changed yet.' : shares ? target.blocked : null}
      call={call}
      onSubmit={submit}
    >
      <PlainField label="Name" mono value={form.name} onChange={set('name')} error={reasons.name ?? shown('name')} placeholder="order-events" autoFocus />
      {start ? (
        <Locked label="Kind" value={form.type === 'stream' ? 'Messages flow out' : 'Requests are answered here'} why="Fixed: importers take it as the one or the other." />
      ) : (
        <Choice
          label="Kind"
          value={form.type}
          onChange={set('type')}
          options={[
            { value: 'stream', label: 'Messages flow out' },
            { value: 'service', label: 'Requests are answered here' },
          ]}
        />
      )}
      <PlainField label="Subject" mono subject value={form.subject} onChange={set('subject')} error={reasons.subject ?? shown('subject')} placeholder={form.type === 'stream' ? 'orders.eu.>' : 'quotes.get'} help="* is one token, > is the rest." />
      <PlainField label="Description" optional value={form.description} onChange={set('description')} help="Importers see it." />
      <CheckField checked={form.tokenRequired} onChange={set('tokenRequired')} text="Importers need a share" help="Without it, every account that knows this account’s public key and the subject can import." />
      {!start && form.tokenRequired ? <CheckField checked={sharing} onChange={setSharing} text="Share it with an account now" /> : null}
      {shares ? target.fields : null}
      {form.type === 'service' ? (
        <Choice
          label="Response type"
          value={form.response}
          onChange={set('response')}
          options={[
            { value: 'singleton', label: 'Single' },
            { value: 'stream', label: 'Stream' },
            { value: 'chunked', label: 'Chunked' },
          ]}
          short
        />
      ) : null}
      <More title="Account in the subject, latency, visibility" open={form.position !== '' || form.sampling !== '' || form.advertise || form.trace}>
        <CountField label="Account token position" optional value={form.position} onChange={set('position')} error={errors.position} placeholder="none" help="Counted from 1. That token is * here and always the importer’s own public key there." />
        {form.type === 'service' ? (
          <>
            <div className="pair">
              <PercentField label="Latency sampling" optional value={form.sampling} onChange={set('sampling')} error={errors.sampling} placeholder="none" help="Percent of the requests." />
              <PlainField label="Latency subject" mono subject optional value={form.latencySubject} onChange={set('latencySubject')} error={errors.latencySubject} placeholder="latency.quotes" />
            </div>
            <CheckField checked={form.trace} onChange={set('trace')} text="Traces of importers go on into this account" />
          </>
        ) : null}
        <CheckField checked={form.advertise} onChange={set('advertise')} text="Show it to the other accounts of the organisation" />
      </More>
    </FormDialog>
  );
}
