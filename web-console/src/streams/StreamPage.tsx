import { Menu } from '@mantine/core';
import { IconPencil, IconSend, IconTrash, IconWashDrycleanOff } from '@tabler/icons-react';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useId, useState } from 'react';
import { useQuery } from '../api/use-query';
import { api, dryBody, newIdempotencyKey } from '../api/client';
import { asApiError } from '../api/error';
import { useStreamHealth } from '../api/health';
import { useRefresh, useStream } from '../api/queries';
import { useCluster } from '../api/resources';
import type { Stream } from '../api/types';
import type { StreamSearch } from '../messages/search';
import { streamAddCommand } from '../lib/code-tabs';
import { bytes, count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { briefConfig, fromStream } from './stream-model';
import { quorum } from '../lib/quorum';
import { keepsWords } from '../lib/stream-words';
import { useDenied } from '../frame/permissions';
import { useHere } from '../frame/here';
import { ObjectFindings } from '../frame/ObjectFindings';
import { GuardedLink } from '../frame/GuardedLink';
import { Button, ButtonLink } from '../ui/Button';
import { TabList } from '../ui/Code';
import { CopyButton } from '../ui/Copy';
import { DangerDialog } from '../ui/DangerDialog';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { QuorumMark } from '../ui/QuorumMark';
import { ZoneVessels } from './ZoneVessels';
import { CopyTerraform } from '../ui/Terraform';
import { StateMark } from '../ui/StateMark';
import { SubjectList } from '../ui/SubjectChip';
import { Loading, Note, Reconnecting } from '../ui/states';
import { noteDone } from '../ui/done-notes';
import { emptyDraft } from '../messages/draft';
import { exampleSubject } from '../onboarding/snippets';
import type { Publishing } from '../messages/PublishDialog';
import { OriginsSection } from '../origins/OriginsSection';
import { LostStream } from '../regions/LostStream';
import { RegionNotes } from '../regions/RegionNotes';
import { MessagesTab } from './MessagesTab';
import { PurgeDialog } from './PurgeDialog';
import { StreamGauge } from './StreamGauge';

// The page opens on its messages, and the rest would take it over the first route's budget.
const ArchiveSection = lazy(async () => ({ default: (await import('./ArchiveSection')).ArchiveSection }));
const ArchiveNote = lazy(async () => ({ default: (await import('./ArchiveSection')).ArchiveNote }));
const Dependents = lazy(async () => ({ default: (await import('./Relations')).Dependents }));
const RelationsTab = lazy(async () => ({ default: (await import('./Relations')).RelationsTab }));
const BindingsTab = lazy(async () => ({ default: (await import('../schemas/BindingsTab')).BindingsTab }));
const CountersTab = lazy(async () => ({ default: (await import('../schedules/CountersTab')).CountersTab }));
const SchedulesTab = lazy(async () => ({ default: (await import('../schedules/SchedulesTab')).SchedulesTab }));
const ConfigTab = lazy(async () => ({ default: (await import('./ConfigTab')).ConfigTab }));
const ConsumersTab = lazy(async () => ({ default: (await import('./ConsumersTab')).ConsumersTab }));
const HistoryTab = lazy(async () => ({ default: (await import('./HistoryTab')).HistoryTab }));
const SharingTab = lazy(async () => ({ default: (await import('./SharingTab')).SharingTab }));
const SnapshotsTab = lazy(async () => ({ default: (await import('../snapshots/SnapshotsTab')).SnapshotsTab }));
const SubjectsTab = lazy(async () => ({ default: (await import('./SubjectsTab')).SubjectsTab }));
const StreamCharts = lazy(async () => ({ default: (await import('../history/StreamCharts')).StreamCharts }));
const PublishDialog = lazy(async () => ({ default: (await import('../messages/PublishDialog')).PublishDialog }));

const TABS = { Messages: undefined, Consumers: 'consumers', Relations: 'relations', Metrics: 'metrics', Subjects: 'subjects', Schemas: 'schemas', Schedules: 'schedules', Counters: 'counters', Sharing: 'sharing', Snapshots: 'snapshots', Config: 'config', History: 'history' } as const;
type TabName = keyof typeof TABS;

export function StreamPage() {
  const { account, stream: name } = useParams({ from: '/accounts/$account/streams/$stream/' });
  const search = useSearch({ from: '/accounts/$account/streams/$stream/' });
  const query = useStream(account, name);
  if (query.isPending) return <Loading what={`stream ${name}`} columns={['In', 'Stored', 'Consumers']} rows={4} />;
  if (!query.data) {
    const error = asApiError(query.error);
    return (
      <LostStream account={account} name={name} error={error}>
        {error.status === 404 ? <NoStream account={account} name={name} /> : <ErrorPanel page what={`Stream ${name} could not be read`} error={error} onRetry={() => void query.refetch()} />}
      </LostStream>
    );
  }
  return (
    <>
      {query.error ? <Reconnecting query={{ ...query, error: asApiError(query.error) }} /> : null}
      <Detail account={account} stream={query.data} readAt={query.dataUpdatedAt} search={search} stale={Boolean(query.error)} />
    </>
  );
}

function NoStream({ account, name }: { account: string; name: string }) {
  return (
    <div className="placard">
      <h1 className="h2">
        No stream <span className="mono break">{name}</span> in this account
      </h1>
      <p className="ink2">It may have been deleted, or the name is written in another case: stream names tell A from a.</p>
      <ButtonLink look="primary" to="/accounts/$account/streams" params={{ account }}>
        All streams
      </ButtonLink>
    </div>
  );
}

/** What the deletion would take, and until when it can be taken back. */
function useDeleteImpact(account: string, stream: Stream, asked: boolean) {
  return useQuery({
    queryKey: ['delete-impact', account, stream.name, stream.etag],
    enabled: asked,
    staleTime: 0,
    queryFn: async () =>
      dryBody(
        await api.DELETE('/v1/accounts/{account}/streams/{stream}', {
          params: { path: { account, stream: stream.name }, header: { 'If-Match': stream.etag }, query: { dry_run: true } },
        }),
      ),
  });
}

export async function restoreStream(account: string, stream: string): Promise<void> {
  await api.POST('/v1/accounts/{account}/streams/{stream}/actions/restore', {
    params: { path: { account, stream }, header: { 'Idempotency-Key': newIdempotencyKey() } },
  });
}

interface DetailProps {
  account: string;
  stream: Stream;
  readAt: number;
  search: StreamSearch;
  stale: boolean;
}

function Detail({ account, stream, readAt, search, stale }: DetailProps) {
  const navigate = useNavigate();
  const refresh = useRefresh();
  const id = useId();
  const [dialog, setDialog] = useState<'purge' | 'delete' | null>(null);
  const [publishing, setPublishing] = useState<Publishing | null>(null);
  const own = stream.subjects[0];
  const noPublish = useDenied('messages:write') ?? (stream.superseded_by ? `${stream.superseded_by.stream} has taken over its subjects.` : own ? null : 'The stream has no subjects of its own.');
  const health = useStreamHealth(account, stream.name);
  const hidden = { Schedules: !stream.allow_msg_schedules, Counters: !stream.allow_msg_counter } as Partial<Record<TabName, boolean>>;
  const tabs = (Object.keys(TABS) as TabName[]).filter((key) => !hidden[key]);
  const tab = tabs.find((key) => TABS[key] === search.tab) ?? 'Messages';
  const name = stream.name;
  const { zone } = usePrefs();
  const no = useDenied('streams:write');
  const noPurge = stream.deny_purge ? 'Purging is forbidden by its configuration' : null;
  const impact = useDeleteImpact(account, stream, dialog === 'delete');
  const replicas = quorum(stream.num_replicas, stream.cluster);
  const cluster = useCluster(account, replicas.replicas.length > 1);
  const archives = stream.state.archived_bytes !== undefined;
  const until = impact.data?.restorable_until ?? null;

  return (
    <>
      <PageHead
        tab={name}
        title={
          <>
            <span className="mono">{name}</span>
            {stale ? <StateMark state="stale">Old values</StateMark> : stream.superseded_by || stream.sealed ? <StateMark state="held">{stream.superseded_by ? 'Replaced by its promoted mirror' : 'Sealed'}</StateMark> : null}
          </>
        }
        facts={
          <>
            {stream.mirror ? (
              <span>
                Mirror of <span className="mono break">{stream.mirror.name}</span>
              </span>
            ) : stream.subjects.length ? (
              <SubjectList subjects={stream.subjects} most={3} />
            ) : null}
            {stream.mirror ? <a href="#origins">Lag and promotion</a> : null}
            <span>{keepsWords(stream)}</span>
            <span className="line">
              {stream.storage === 'file' ? 'File' : 'Memory'} storage <QuorumMark replicas={stream.num_replicas} cluster={stream.cluster} />
            </span>
            {stream.description ? <span>{stream.description}</span> : null}
          </>
        }
        actions={
          <>
            <Button blocked={noPublish} onClick={() => setPublishing({ draft: emptyDraft(exampleSubject(own ?? '')) })}>
              <IconSend size={15} stroke={1.6} aria-hidden="true" />
              Publish
            </Button>
            <CopyAs stream={stream} />
            <CopyTerraform kind="stream" object={stream} what={`stream ${name}`} />
            <GuardedLink needs="streams:write" to="/accounts/$account/streams/$stream/edit" params={{ account, stream: name }}>
              <IconPencil size={15} stroke={1.6} aria-hidden="true" />
              Edit
            </GuardedLink>
            <MoreActions what="purge, delete" blocked={no}>
              <Menu.Item
                className="menu-item danger"
                data-autofocus={noPurge ? undefined : true}
                disabled={noPurge !== null}
                onClick={() => setDialog('purge')}
                leftSection={<IconWashDrycleanOff size={16} stroke={1.6} aria-hidden="true" />}
              >
                {noPurge ?? 'Purge stream'}
              </Menu.Item>
              <Menu.Item className="menu-item danger" data-autofocus={noPurge ? true : undefined} onClick={() => setDialog('delete')} leftSection={<IconTrash size={16} stroke={1.6} aria-hidden="true" />}>
                Delete stream
              </Menu.Item>
            </MoreActions>
          </>
        }
      />
      {replicas.state === 'lost' && !stale ? (
        <Note tone="fault" title={replicas.means}>
          Writes go on once a majority of its nodes is back. The page shows what was known last.
        </Note>
      ) : (
        <ObjectFindings of={{ stream: name }} only={({ severity, target }) => severity !== 'info' || target.type !== 'consumer'} health={stale ? undefined : health} />
      )}
      <RegionNotes stream={stream} />
      <Suspense>{archives ? <ArchiveNote stream={stream} /> : null}</Suspense>
      <div style={{ paddingBottom: 22 }}>
        <StreamGauge account={account} stream={stream} readAt={readAt} />
        <Losses status={stream.status} />
      </div>
      {stream.mirror ? <OriginsSection of={stream} /> : null}
      <TabList
        id={id}
        label={`Parts of ${name}`}
        names={tabs}
        chosen={tab}
        counts={{ Consumers: stream.state.consumer_count, Subjects: stream.state.num_subjects, Schedules: stream.status?.schedules ? count(stream.status.schedules.count) : undefined }}
        onChoose={(next) =>
          void navigate({
            to: '/accounts/$account/streams/$stream',
            params: { account, stream: name },
            search: TABS[next as TabName] ? { tab: TABS[next as TabName] as NonNullable<StreamSearch['tab']> } : {},
            replace: true,
            resetScroll: false,
          })
        }
      />
      <div role="tabpanel" style={{ paddingBottom: 22 }} id={`${id}-panel`} aria-labelledby={`${id}-${tab}`}>
        {tab === 'Messages' ? <MessagesTab account={account} stream={stream} search={search} onPublish={setPublishing} /> : null}
        <Suspense>
          {tab === 'Consumers' ? <ConsumersTab account={account} stream={stream} /> : null}
          {tab === 'Relations' ? <RelationsTab stream={stream} /> : null}
          {tab === 'Metrics' ? <StreamCharts accountId={account} stream={name} /> : null}
          {tab === 'Subjects' ? <SubjectsTab account={account} stream={stream} /> : null}
          {tab === 'Schemas' ? <BindingsTab stream={stream} /> : null}
          {tab === 'Schedules' ? <SchedulesTab stream={stream} /> : null}
          {tab === 'Counters' ? <CountersTab stream={stream} /> : null}
          {tab === 'Sharing' ? <SharingTab account={account} stream={stream} /> : null}
          {tab === 'Snapshots' ? <SnapshotsTab stream={stream} /> : null}
          {tab === 'Config' ? <ConfigTab account={account} stream={stream} /> : null}
          {tab === 'History' ? <HistoryTab account={account} stream={stream} /> : null}
        </Suspense>
      </div>
      <div id="origins">
        {stream.mirror ? null : <OriginsSection of={stream} />}
      </div>
      <Suspense>{archives ? <ArchiveSection stream={stream} /> : null}</Suspense>
      {replicas.state === 'solo' || replicas.state === 'unknown' ? null : (
        <Section
          title="Replicas"
          aside={stream.cluster?.raft_group ? <>group <span className="mono">{stream.cluster.raft_group}</span></> : null}
          end={
            <Link to="/accounts/$account/cluster" params={{ account }}>
              Cluster
            </Link>
          }
        >
          <ZoneVessels quorum={replicas} zoneOf={(node) => cluster.data?.nodes.find((entry) => entry.name === node)?.zone ?? null} />
        </Section>
      )}
      <Suspense>{publishing ? <PublishDialog account={account} what={publishing} onClose={() => setPublishing(null)} /> : null}</Suspense>
      <PurgeDialog account={account} stream={stream} opened={dialog === 'purge'} onClose={() => setDialog(null)} />
      <DangerDialog
        opened={dialog === 'delete'}
        onClose={() => setDialog(null)}
        act="Delete stream"
        name={name}
        impact={[
          { what: 'Messages', figure: count(impact.data?.affected.messages ?? stream.state.messages), more: bytes(impact.data?.affected.bytes ?? stream.state.bytes) },
          { what: 'Consumers that stop', figure: count(impact.data?.affected.consumers ?? stream.state.consumer_count) },
        ]}
        consequence={
          <>
            {stream.superseded_by ? `The live stream ${stream.superseded_by.stream} is not affected. ` : stream.subjects.length ? `What is published on ${stream.subjects.join(', ')} is no longer kept. ` : ''}
            {impact.error ? <ErrorLine error={asApiError(impact.error)} /> : until ? `It can be restored with its messages until ${dateTime(until, zone)}, under Settings.` : 'There is no undo.'}
          </>
        }
        onConfirm={async () => {
          await api.DELETE('/v1/accounts/{account}/streams/{stream}', {
            params: { path: { account, stream: name }, header: { 'If-Match': stream.etag } },
          });
          noteDone(
            `Stream ${name} deleted.`,
            until
              ? async () => {
                  await restoreStream(account, name);
                  await refresh('streams', 'account', 'deleted-streams');
                }
              : undefined,
          );
          await navigate({ to: '/accounts/$account/streams', params: { account } });
          await refresh('streams', 'account', 'deleted-streams');
        }}
      >
        <Suspense>{dialog === 'delete' ? <Dependents account={account} stream={name} title="These depend on it" /> : null}</Suspense>
      </DangerDialog>
    </>
  );
}

/** What no publisher was told about. */
function Losses({ status }: { status: Stream['status'] }) {
  const { zone } = usePrefs();
  if (!status) return null;
  const refused = `Rejected fire-and-forget publishes: ${count(status.refused_without_reply)}`;
  return (
    <p className="line wrap small ink3" style={{ marginTop: 12, gap: '0 20px' }}>
      <span>Discarded by limits: {count(status.discarded)}</span>
      {status.refused_without_reply === '0' ? <span>{refused}</span> : <StateMark state="watch" className="wrap-words">{refused}</StateMark>}
      {status.counted_since ? <span>Counted since {dateTime(status.counted_since, zone)}</span> : null}
    </p>
  );
}

function CopyAs({ stream }: { stream: Stream }) {
  const { project } = useHere();
  const config = briefConfig(fromStream(stream));
  return (
    <CopyButton className="copy-as" text={() => streamAddCommand(config, project.min_replicas)} what="stream as a nats command">
      Copy as command
    </CopyButton>
  );
}
