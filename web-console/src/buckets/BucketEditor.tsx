import { useForm } from '@mantine/form';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, body, dryBody } from '../api/client';
import { withManaged } from '../api/field';
import { KV_BUCKET_FIELDS } from '../api/fields.gen';
import { useRefresh } from '../api/queries';
import type { DryRun, KvBucket, KvBucketCreate, KvBucketPatch, ObjectBucket } from '../api/types';
import { type ApiError, asApiError } from '../api/error';
import { newIdempotencyKey } from '../api/client';
import { bucketCommand, bucketErrors, type BucketForm, type BucketKind, bucketReadings, bucketSentence, fromBucket, toBucket } from './bucket-model';
import { blockingErrors } from '../lib/form-errors';
import { type Change, changesOf, diffText, toPatch } from '../lib/changes';
import { curl, terraformTab } from '../lib/code-tabs';
import { mergeRows } from '../lib/merge';
import { Button, ButtonLink } from '../ui/Button';
import { CodeTabs, type CodeTab } from '../ui/Code';
import { Conflict } from '../ui/Conflict';
import { ErrorLine } from '../ui/ErrorPanel';
import { PageHead } from '../ui/Page';
import { noteDone } from '../ui/done-notes';
import { useDeletedNamed } from '../streams/deleted';
import { BucketFields, type BucketFormApi } from './BucketFields';
import { KINDS } from './kinds';
import { useDryRun } from '../api/use-dry-run';
import { useHere } from '../frame/here';
import { removalOf } from '../lib/removal';
import { shell } from '../lib/shell';
import { allRead } from '../lib/typed/reading';
import { ConfirmEdit, type PendingEdit } from '../streams/ConfirmEdit';
import { DryRunImpact } from '../streams/DryRunImpact';

const FIELD_OF: Record<string, keyof BucketForm> = { name: 'name', history: 'history', ttl: 'ttl', max_value_size: 'maxValue', max_bytes: 'maxBytes', limit_marker_ttl: 'markerTtl', metadata: 'metadata', mirror: 'mirror', sources: 'sources' };

type Bucket = KvBucket | ObjectBucket;

interface Props {
  account: string;
  kind: BucketKind;
  first: BucketForm;
  /** The bucket as it was read; null makes a new one. */
  start: Bucket | null;
  taken: readonly string[];
  onRestart?: (bucket: Bucket) => void;
}

const read = async (account: string, kind: BucketKind, bucket: string): Promise<Bucket> =>
  kind === 'kv'
    ? body(await api.GET('/v1/accounts/{account}/kv/{bucket}', { params: { path: { account, bucket } } }))
    : body(await api.GET('/v1/accounts/{account}/objects/{bucket}', { params: { path: { account, bucket } } }));

async function send(account: string, kind: BucketKind, form: BucketForm, dry: boolean) {
  const params = { path: { account }, ...(dry ? { query: { dry_run: true } } : { header: { 'Idempotency-Key': newIdempotencyKey() } }) };
  const config = withManaged(toBucket(form), KV_BUCKET_FIELDS, {});
  return kind === 'kv' ? api.POST('/v1/accounts/{account}/kv', { params, body: config as KvBucketCreate }) : api.POST('/v1/accounts/{account}/objects', { params, body: config });
}

async function patch(account: string, kind: BucketKind, bucket: string, list: readonly Change[], etag: string, dry: boolean) {
  const options = {
    params: { path: { account, bucket }, header: { 'If-Match': etag }, query: dry ? { dry_run: true } : {} },
    body: toPatch(list) as KvBucketPatch,
    headers: { 'Content-Type': 'application/merge-patch+json' },
  };
  return kind === 'kv' ? api.PATCH('/v1/accounts/{account}/kv/{bucket}', options) : api.PATCH('/v1/accounts/{account}/objects/{bucket}', options);
}

const dryAnswer = (answer: { data?: Bucket | DryRun }) => dryBody(answer);

/** What a bucket stores, for the count of what an edit removes. */
const THINGS = { kv: 'values', object: 'pieces of objects' };

export function BucketEditor({ account, kind, first, start, taken, onRestart }: Props) {
  const spec = KINDS[kind];
  const navigate = useNavigate();
  const refresh = useRefresh();
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<ApiError | null>(null);
  const [theirs, setTheirs] = useState<Bucket | null>(null);
  const [asking, setAsking] = useState<PendingEdit | null>(null);
  const { project } = useHere();
  const form = useForm<BucketForm & Record<string, unknown>>({ initialValues: { ...first }, validateInputOnBlur: true, validate: (values) => bucketErrors(values) }) as BucketFormApi;
  const values = form.values;
  const list = start ? changesOf(toBucket(first), toBucket(values)) : [];
  const deleted = useDeletedNamed(account, `${kind === 'kv' ? 'KV' : 'OBJ'}_${values.name}`);
  const exists = !start && (deleted !== undefined || taken.includes(values.name));
  const wrong = blockingErrors(form) + (exists && !form.errors.name ? 1 : 0);

  const incomplete = exists || Object.keys(bucketErrors(values)).length > 0;
  const dryRun = useDryRun([kind, account, start?.etag, toBucket(values)], incomplete ? 'incomplete' : start && list.length === 0 ? 'none' : 'yes', async () =>
    dryAnswer(await (start ? patch(account, kind, start.name, list, start.etag, true) : send(account, kind, values, true))),
  );

  /** `work` answers false when it has stopped to ask. */
  const run = async (work: () => Promise<unknown>, done: string, rethrow = false) => {
    setBusy(true);
    setFailure(null);
    try {
      if ((await work()) === false) return;
      await refresh(spec.root, spec.one, 'account', 'streams');
      noteDone(done);
      await navigate({ to: spec.detail, params: { account, bucket: values.name } });
    } catch (error) {
      const failed = asApiError(error);
      if (failed.status === 412 && start) {
        setTheirs(await read(account, kind, start.name));
      } else {
        form.setErrors(failed.reasonsAt(FIELD_OF));
        if (rethrow) throw failed;
        setFailure(failed);
      }
    } finally {
      setBusy(false);
    }
  };
  /** Unless it is confirmed, an edit is tried first: the answer beside the form may be old, or not there yet. */
  const save = (changes: Change[], etag: string, confirmed = false) => {
    const work = async () => {
      const removal = confirmed ? null : removalOf(dryAnswer(await patch(account, kind, values.name, changes, etag, true)));
      if (!removal) return patch(account, kind, values.name, changes, etag, false);
      setAsking({ changes, etag, removal, forGood: [] });
      return false;
    };
    return run(work, `Bucket ${values.name} changed: ${changes.map((entry) => entry.field).join(', ')}.`, confirmed);
  };
  const submit = form.onSubmit(() => {
    if (exists || busy) return;
    if (!start) void run(() => send(account, kind, values, false), `Bucket ${values.name} created.`);
    else if (list.length) void save(list, start.etag);
  });

  const config = toBucket(values);
  const json = JSON.stringify(start ? toPatch(list) : config, null, 2);
  const path = `/v1/accounts/${account}/${spec.path}`;
  const tabs: CodeTab[] = [
    ...(start ? [{ name: 'Diff', language: 'diff' as const, text: diffText(list) }] : []),
    { name: 'JSON', language: 'json', text: json },
    ...(start ? [] : [{ name: 'nats CLI', language: 'shell' as const, text: bucketCommand(values, project.min_replicas) }]),
    terraformTab(kind === 'kv' ? 'kv_bucket' : 'object_bucket', { account_id: account, ...config }),
    {
      name: 'curl',
      language: 'shell',
      text: start ? curl('PATCH', `${path}/${values.name}`, json, ["-H 'Content-Type: application/merge-patch+json'", `-H ${shell(`If-Match: ${start.etag}`)}`]) : curl('POST', path, json, ["-H 'Content-Type: application/json'"]),
    },
  ];
  const title = start ? `Edit ${start.name}` : `Create ${spec.noun}`;
  return (
    <>
      <PageHead tab={title} title={start ? <>Edit <span className="mono">{start.name}</span></> : title} facts={start ? <span>Fields with a lock are fixed. A change that removes contents asks first.</span> : <span>{spec.purpose}</span>} />
      {theirs && start ? (
        <Conflict
          name={start.name}
          rows={mergeRows(changesOf(toBucket(first), toBucket(fromBucket(kind, theirs))), list)}
          busy={busy}
          onSafe={(rows) => {
            if (rows.length) void save(rows.map((row) => ({ field: row.field, from: row.theirs, to: row.yours })), theirs.etag);
            else onRestart?.(theirs);
          }}
          onTheirs={() => onRestart?.(theirs)}
          onYours={(rows) => void save(rows.map((row) => ({ field: row.field, from: row.theirs, to: row.yours })), theirs.etag)}
        />
      ) : (
        <div className="form-grid">
          <form onSubmit={submit} noValidate>
            <BucketFields form={form} taken={exists} deleted={deleted} editing={start !== null} />
            <div className="action-bar">
              <Button type="submit" look="primary" blocked={busy ? 'The call is under way.' : wrong ? `${wrong} ${wrong === 1 ? 'field' : 'fields'} to fix` : start && list.length === 0 ? 'Nothing is changed yet.' : null}>
                {start ? 'Save changes' : `Create ${spec.noun}`}
              </Button>
              {start ? (
                <ButtonLink look="ghost" to={spec.detail} params={{ account, bucket: start.name }}>
                  Cancel
                </ButtonLink>
              ) : (
                <ButtonLink look="ghost" to={spec.list} params={{ account }}>
                  Cancel
                </ButtonLink>
              )}
            </div>
            {failure ? <ErrorLine error={failure} /> : null}
          </form>
          <aside>
            <div className="label">What this will do</div>
            <p style={{ fontSize: 'var(--t-lg)', lineHeight: '24px', margin: '4px 0 18px' }} aria-live="polite">
              {bucketSentence(values)}
            </p>
            <DryRunImpact dryRun={dryRun} things={THINGS[kind]} />
            <CodeTabs tabs={allRead(bucketReadings(values)) ? tabs : []} label="The same as code" />
          </aside>
        </div>
      )}
      {asking ? <ConfirmEdit name={values.name} things={THINGS[kind]} edit={asking} onClose={() => setAsking(null)} onConfirm={() => save(asking.changes, asking.etag, true)} /> : null}
    </>
  );
}
