import { useForm } from '@mantine/form';
import { useDryRun } from '../api/use-dry-run';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { api, dryBody, newIdempotencyKey } from '../api/client';
import { ApiError, asApiError } from '../api/error';
import { withManaged } from '../api/field';
import { STREAM_FIELDS } from '../api/fields.gen';
import { useAccount, useRefresh, useStream, useStreams } from '../api/queries';
import { blockingErrors } from '../lib/form-errors';
import { streamCreateTabs } from '../lib/code-tabs';
import { EMPTY_SOURCE } from '../origins/source-form';
import { briefConfig, EMPTY_STREAM, fromStream, type StreamForm, streamErrors, toConfig } from './stream-model';
import { useHere } from '../frame/here';
import { replicasOf } from '../lib/replicas';
import { Button, ButtonLink } from '../ui/Button';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Loading } from '../ui/states';
import { noteDone } from '../ui/done-notes';
import { useDeletedNamed } from './deleted';
import { PasteJsonDialog } from './PasteJsonDialog';
import { StreamAside } from './StreamAside';
import { overlapOf, StreamFields } from './StreamFields';
import type { StreamFormApi } from './stream-form';

const FIELD_OF: Record<string, keyof StreamForm> = {
  name: 'name',
  subjects: 'subjects',
  max_age: 'maxAge',
  max_bytes: 'maxBytes',
  max_msgs: 'maxMsgs',
  max_msgs_per_subject: 'maxMsgsPerSubject',
  max_msg_size: 'maxMsgSize',
  duplicate_window: 'dupWindow',
  archive_after: 'archiveAfter',
  local_bytes: 'localBytes',
  max_consumers: 'maxConsumers',
  mirror: 'mirror',
  sources: 'sources',
  subject_transform: 'transformDest',
  republish: 'republishDest',
  metadata: 'metadata',
  subject_delete_marker_ttl: 'markerTtl',
  discard_new_per_subject: 'discardPerSubject',
  first_seq: 'firstSeq',
  allow_msg_counter: 'allowCounter',
  allow_msg_schedules: 'allowSchedules',
  persist_mode: 'persist',
  placement: 'placementCluster',
};

/** Server reasons by the field of the form that can mend them. */
export function formReasons(error: ApiError): Partial<Record<keyof StreamForm, string>> {
  return error.reasonsAt(FIELD_OF);
}

/** Starts from an existing stream where the address names one. */
export function StreamCreatePage() {
  const { account } = useParams({ from: '/accounts/$account/streams/~new' });
  const { from, clone } = useSearch({ from: '/accounts/$account/streams/~new' });
  const { project } = useHere();
  if (clone) return <CopyOf account={account} from={clone} withMessages={false} />;
  return from ? <CopyOf account={account} from={from} withMessages /> : <Creator account={account} start={{ ...EMPTY_STREAM, replicas: replicasOf(project.default_replicas) }} />;
}

function CopyOf({ account, from, withMessages }: { account: string; from: string; withMessages: boolean }) {
  const query = useStream(account, from);
  if (query.data) {
    // Two streams cannot share a subject, so the copy starts without any.
    // A stream with schedules may have no sources, and a source would empty a work queue.
    const copies = withMessages && !query.data.allow_msg_schedules && query.data.retention !== 'workqueue';
    const sources = copies ? [{ ...EMPTY_SOURCE, name: from }] : [];
    const start = { ...fromStream(query.data), name: `${from}_2`, subjects: [], mirror: null, sources, sealed: false };
    return <Creator account={account} start={start} from={from} />;
  }
  if (query.error) return <ErrorPanel page what={`Stream ${from} could not be read`} error={asApiError(query.error)} onRetry={() => void query.refetch()} />;
  return <Loading what={`stream ${from}`} rows={4} />;
}

function Creator({ account, start, from }: { account: string; start: StreamForm; from?: string }) {
  const navigate = useNavigate();
  const { project } = useHere();
  const refresh = useRefresh();
  const streams = useStreams(account);
  const accountQuery = useAccount(account);
  const [busy, setBusy] = useState(false);
  const [pasting, setPasting] = useState(false);
  const [failure, setFailure] = useState<ApiError | null>(null);
  // Kept only when the answer got lost: pressing again then repeats the call instead of making a second one.
  const [unanswered, setUnanswered] = useState<{ config: string; key: string } | null>(null);
  const form = useForm<StreamForm & Record<string, unknown>>({
    initialValues: { ...start, protect: start.protect || project.environment === 'production' },
    validateInputOnBlur: true,
    validate: (values) => streamErrors(values),
  }) as StreamFormApi;

  const config = useMemo(() => toConfig(form.values), [form.values]);
  const others = streams.data?.data ?? [];
  const problems = streamErrors(form.values);
  const overlap = overlapOf(config.subjects ?? [], others);
  const deleted = useDeletedNamed(account, form.values.name);
  const taken = deleted !== undefined || others.some((other) => other.name === form.values.name);
  const complete = Object.keys(problems).length === 0 && !overlap && !taken;
  const dryRun = useDryRun(['stream', account, config], complete ? 'yes' : 'incomplete', async () =>
    dryBody(await api.POST('/v1/accounts/{account}/streams', { params: { path: { account }, query: { dry_run: true } }, body: config })),
  );
  const shownWrong = blockingErrors(form) + (overlap && !form.errors.subjects ? 1 : 0) + (taken && !form.errors.name ? 1 : 0);

  const submit = form.onSubmit(async () => {
    if (overlap || taken) return;
    setBusy(true);
    setFailure(null);
    const text = JSON.stringify(config);
    const key = unanswered?.config === text ? unanswered.key : newIdempotencyKey();
    try {
      await api.POST('/v1/accounts/{account}/streams', {
        params: { path: { account }, header: { 'Idempotency-Key': key } },
        body: withManaged(config, STREAM_FIELDS, { duplicate_window: '2m' }),
      });
      await refresh('streams', 'account', 'onboarding');
      noteDone(`Stream ${config.name} created.`);
      await navigate({ to: '/accounts/$account/streams/$stream', params: { account, stream: config.name } });
    } catch (error) {
      const failed = asApiError(error);
      form.setErrors(formReasons(failed));
      setFailure(failed);
      setUnanswered(failed.isOffline ? { config: text, key } : null);
    } finally {
      setBusy(false);
    }
  });

  const blocked = busy ? 'The stream is being created.' : shownWrong > 0 ? `${shownWrong} ${shownWrong === 1 ? 'field' : 'fields'} to fix` : null;
  return (
    <>
      <PageHead tab="Create stream" title="Create stream" facts={
          from && form.values.sources.length === 0 ? (
            <span>
              Starts with the settings of <span className="mono">{from}</span>. Its messages are not copied, and it needs subjects of its own.
            </span>
          ) : from ? (
            <span>
              Takes over what <span className="mono">{from}</span> holds. Once both are level, delete the old one and give the subjects to the new.
            </span>
          ) : (
            <span>Everything here can be copied as JSON, a nats command, Terraform or curl before you press Create.</span>
          )
        }
        actions={from ? null : <Button onClick={() => setPasting(true)}>Paste JSON</Button>}
      />
      {pasting ? <PasteJsonDialog account={account} onClose={() => setPasting(false)} /> : null}
      <div className="form-grid">
        <form onSubmit={submit} noValidate>
          <StreamFields form={form} others={others} account={account} />
          <div className="action-bar">
            <Button type="submit" look="primary" blocked={blocked}>
              {busy ? 'Creating stream' : 'Create stream'}
            </Button>
            <ButtonLink look="ghost" to="/accounts/$account/streams" params={{ account }}>
              Cancel
            </ButtonLink>
            {shownWrong > 0 ? (
              <StateMark state="fault">
                {shownWrong} {shownWrong === 1 ? 'field' : 'fields'} to fix
              </StateMark>
            ) : null}
          </div>
          {failure ? <ErrorLine error={failure} /> : null}
        </form>
        <StreamAside form={form.values} account={accountQuery.data} dryRun={dryRun} tabs={streamCreateTabs(account, briefConfig(form.values), project.min_replicas)} />
      </div>
    </>
  );
}
