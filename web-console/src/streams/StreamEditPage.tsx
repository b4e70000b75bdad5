import { useForm } from '@mantine/form';
import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body, dryBody } from '../api/client';
import { ApiError, asApiError } from '../api/error';
import { useAccount, useRefresh, useStream, useStreams } from '../api/queries';
import type { Stream } from '../api/types';
import { blockingErrors } from '../lib/form-errors';
import { streamEditTabs } from '../lib/code-tabs';
import { diffText } from '../lib/changes';
import { mergeRows } from '../lib/merge';
import { type Change, changes, fromStream, oneWay, type StreamForm, streamErrors, toConfig, toPatch } from './stream-model';
import { Button, ButtonLink } from '../ui/Button';
import { Conflict } from '../ui/Conflict';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { PageHead } from '../ui/Page';
import { Loading } from '../ui/states';
import { noteDone } from '../ui/done-notes';
import { StreamAside } from './StreamAside';
import { formReasons } from './StreamCreatePage';
import { overlapOf, StreamFields } from './StreamFields';
import { useDryRun } from '../api/use-dry-run';
import { removalOf } from '../lib/removal';
import { ConfirmEdit, type PendingEdit } from './ConfirmEdit';
import type { StreamFormApi } from './stream-form';

export function StreamEditPage() {
  const { account, stream: name } = useParams({ from: '/accounts/$account/streams/$stream/edit' });
  const query = useStream(account, name);
  // The edit starts from what was read first; later reads do not move the fields under the hands.
  const [start, setStart] = useState<Stream | null>(null);
  if (query.data && !start) setStart(query.data);

  if (start) return <Editor key={start.etag} start={start} account={account} onRestart={setStart} />;
  if (query.error) return <ErrorPanel page what={`Stream ${name} could not be read`} error={asApiError(query.error)} onRetry={() => void query.refetch()} />;
  return <Loading what={`stream ${name}`} rows={4} />;
}

interface EditorProps {
  start: Stream;
  account: string;
  onRestart: (stream: Stream) => void;
}

function Editor({ start, account, onRestart }: EditorProps) {
  const name = start.name;
  const navigate = useNavigate();
  const refresh = useRefresh();
  const streams = useStreams(account);
  const accountQuery = useAccount(account);
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<ApiError | null>(null);
  const [theirs, setTheirs] = useState<Stream | null>(null);
  const [asking, setAsking] = useState<PendingEdit | null>(null);
  const before = fromStream(start);
  const form = useForm<StreamForm & Record<string, unknown>>({
    initialValues: { ...fromStream(start) },
    validateInputOnBlur: true,
    validate: (values) => streamErrors(values),
  }) as StreamFormApi;

  const others = (streams.data?.data ?? []).filter((other) => other.name !== name);
  const list = changes(fromStream(start), form.values);
  const overlap = overlapOf(form.values.subjects, others);

  const send = (patch: Change[], etag: string, dry: boolean) =>
    api.PATCH('/v1/accounts/{account}/streams/{stream}', {
      params: { path: { account, stream: name }, header: { 'If-Match': etag }, query: dry ? { dry_run: true } : {} },
      body: toPatch(patch),
      headers: { 'Content-Type': 'application/merge-patch+json' },
    });
  const incomplete = overlap !== null || Object.keys(streamErrors(form.values)).length > 0;
  const dryRun = useDryRun(['stream', account, name, start.etag, list], incomplete ? 'incomplete' : list.length ? 'yes' : 'none', async () => dryBody(await send(list, start.etag, true)));

  /** Unless it is confirmed, an edit is tried first: the answer beside the form may be old, or not there yet. */
  const save = async (patch: Change[], etag: string, confirmed = false) => {
    setBusy(true);
    setFailure(null);
    try {
      if (!confirmed) {
        const removal = removalOf(dryBody(await send(patch, etag, true)));
        const forGood = oneWay(patch);
        if (removal || forGood.length) return setAsking({ changes: patch, etag, removal, forGood });
      }
      await send(patch, etag, false);
      await refresh('stream', 'streams', 'account', 'messages');
      noteDone(`Stream ${name} changed: ${patch.map((change) => change.field).join(', ')}.`);
      await navigate({ to: '/accounts/$account/streams/$stream', params: { account, stream: name }, search: { tab: 'config' } });
    } catch (error) {
      const failed = asApiError(error);
      if (failed.status === 412) {
        setTheirs(body(await api.GET('/v1/accounts/{account}/streams/{stream}', { params: { path: { account, stream: name } } })));
      } else {
        form.setErrors(formReasons(failed));
        if (confirmed) throw failed;
        setFailure(failed);
      }
    } finally {
      setBusy(false);
    }
  };

  const submit = form.onSubmit(() => {
    if (overlap || list.length === 0) return;
    void save(list, start.etag);
  });
  const wrong = blockingErrors(form) + (overlap && !form.errors.subjects ? 1 : 0);
  const blocked = busy
    ? 'The change is being saved.'
    : wrong > 0
      ? `${wrong} ${wrong === 1 ? 'field' : 'fields'} to fix`
      : list.length === 0
        ? 'Nothing is changed yet.'
        : null;

  return (
    <>
      <PageHead
        tab={`Edit ${name}`}
        title={
          <>
            <span>Edit <span className="mono">{name}</span></span>
          </>
        }
        facts={
          <>
            <span>Fields with a lock are fixed.</span>
            <Link to="/accounts/$account/streams/~new" params={{ account }} search={{ from: name }}>
              Copy its settings to a new stream
            </Link>
          </>
        }
      />
      {theirs ? (
        <Conflict
          name={name}
          rows={mergeRows(changes(fromStream(start), fromStream(theirs)), list)}
          busy={busy}
          onSafe={(rows) => {
            const patch = rows.map((row) => ({ field: row.field, from: row.theirs, to: row.yours }));
            if (patch.length) void save(patch, theirs.etag);
            else onRestart(theirs);
          }}
          onTheirs={() => onRestart(theirs)}
          onYours={(rows) => void save(rows.map((row) => ({ field: row.field, from: row.theirs, to: row.yours })), theirs.etag)}
        />
      ) : (
        <div className="form-grid">
          <form onSubmit={submit} noValidate>
            <StreamFields form={form} others={others} account={account} editing={before} />
            <div className="action-bar">
              <Button type="submit" look="primary" blocked={blocked}>
                {busy ? 'Saving changes' : 'Save changes'}
              </Button>
              <ButtonLink look="ghost" to="/accounts/$account/streams/$stream" params={{ account, stream: name }}>
                Cancel
              </ButtonLink>
              {list.length ? (
                <span className="small ink2">
                  {list.length} {list.length === 1 ? 'field' : 'fields'} changed
                </span>
              ) : null}
            </div>
            {failure ? <ErrorLine error={failure} /> : null}
          </form>
          <StreamAside
            form={form.values}
            account={accountQuery.data}
            state={start.state}
            dryRun={dryRun}
            tabs={[
              { name: 'Diff', language: 'diff', text: diffText(list) },
              ...streamEditTabs(account, name, start.etag, toPatch(list), { account_id: account, ...toConfig(form.values) }),
            ]}
          />
        </div>
      )}
      {asking ? <ConfirmEdit name={name} things="messages" edit={asking} onClose={() => setAsking(null)} onConfirm={() => save(asking.changes, asking.etag, true)} /> : null}
    </>
  );
}
