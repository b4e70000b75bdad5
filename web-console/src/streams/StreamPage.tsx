import { Menu } from '@mantine/core';
import { IconCopy, IconPencil, IconSend, IconTrash, IconWashDrycleanOff } from '@tabler/icons-react';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { lazy, Suspense, useState } from 'react';
import { useQuery } from '../api/use-query';
import { api, dryBody, newIdempotencyKey } from '../api/client';
import { asApiError } from '../api/error';
import { useStreamHealth } from '../api/health';
import { useRefresh, useStream } from '../api/queries';
import { useCluster } from '../api/resources';
import type { Stream } from '../api/types';
import type { StreamSearch } from '../messages/search';
import { asCreated } from '../lib/as-created';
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
import { CopyAs } from '../ui/CopyAs';
import { DangerDialog } from '../ui/DangerDialog';
import { ErrorLine, ErrorPanel } from '../ui/ErrorPanel';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { QuorumMark } from '../ui/QuorumMark';
import { ZoneVessels } from './ZoneVessels';
import { StateMark } from '../ui/StateMark';
import { SubjectList } from '../ui/SubjectChip';
import { Loading, Note, Reconnecting } from '../ui/states';
import { noteDone } from '../ui/done-notes';
import { emptyDraft } from '../messages/draft';
import { exampleSubject } from '../lib/subject';
import type { Publishing } from '../messages/PublishDialog';
import { OriginsSection } from '../origins/OriginsSection';
import { LostStream } from '../regions/LostStream';
import { RegionNotes } from '../regions/RegionNotes';
import { PurgeDialog } from './PurgeDialog';
import { StreamLevel } from './StreamLevel';
import { StreamTabs } from './StreamTabs';

// The page opens on its messages, and the rest would take it over the first route's budget.
const ArchiveSection = lazy(async () => ({ default: (await import('./ArchiveSection')).ArchiveSection }));
const ArchiveNote = lazy(async () => ({ default: (await import('./ArchiveSection')).ArchiveNote }));
const Dependents = lazy(async () => ({ default: (await import('./Relations')).Dependents }));
const PublishDialog = lazy(async () => ({ default: (await import('../messages/PublishDialog')).PublishDialog }));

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
  const { project } = useHere();
  const [dialog, setDialog] = useState<'purge' | 'delete' | null>(null);
  const [publishing, setPublishing] = useState<Publishing | null>(null);
  const own = stream.subjects[0];
  const noPublish = useDenied('messages:write') ?? (stream.superseded_by ? `${stream.superseded_by.stream} has taken over its subjects.` : own ? null : 'The stream has no subjects of its own.');
  const health = useStreamHealth(account, stream.name);
  const name = stream.name;
  const { zone } = usePrefs();
  const no = useDenied('streams:write');
  const noPurge = stream.deny_purge ? 'Purging is forbidden by its configuration' : null;
  const impact = useDeleteImpact(account, stream, dialog === 'delete');
  const replicas = quorum(stream.num_replicas, stream.cluster);
  const inSync = replicas.replicas.filter(({ state }) => state === 'leader' || state === 'current').length === replicas.size && replicas.state === 'spare' && !stream.cluster?.scaling_from;
  // While all replicas are in sync, the mark in the head says enough.
  const showReplicas = replicas.state !== 'solo' && replicas.state !== 'unknown' && (!inSync || search.tab === 'config');
  const cluster = useCluster(account, showReplicas);
  // A standby's page is opened to check its lag or promote it, so those come first.
  const standby = Boolean(stream.mirror && stream.failover);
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
            {stream.mirror && !standby ? <a href="#origins">Lag and promotion</a> : null}
            <span>{keepsWords(stream)}</span>
            <span className="line">
              {stream.storage === 'file' ? 'File' : 'Memory'} storage <QuorumMark replicas={stream.num_replicas} cluster={stream.cluster} />
            </span>
            {stream.description ? <span className="cut" title={stream.description}>{stream.description}</span> : null}
          </>
        }
        actions={
          <>
            <Button blocked={noPublish} onClick={() => setPublishing({ draft: emptyDraft(exampleSubject(own ?? '')) })}>
              <IconSend size={15} stroke={1.6} aria-hidden="true" />
              Publish
            </Button>
            <CopyAs kind="stream" object={stream} what={`stream ${name}`} command={() => streamAddCommand(briefConfig(fromStream(asCreated(stream))), project.min_replicas)} />
            <GuardedLink needs="streams:write" to="/accounts/$account/streams/$stream/edit" params={{ account, stream: name }}>
              <IconPencil size={15} stroke={1.6} aria-hidden="true" />
              Edit
            </GuardedLink>
            <MoreActions what="clone, purge, delete" blocked={no}>
              <Menu.Item
                className="menu-item"
                onClick={() => void navigate({ to: '/accounts/$account/streams/~new', params: { account }, search: { clone: name } })}
                leftSection={<IconCopy size={16} stroke={1.6} aria-hidden="true" />}
              >
                Clone stream
              </Menu.Item>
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
      <StreamLevel stream={stream} readAt={readAt} />
      {standby ? <OriginsSection of={stream} /> : null}
      <StreamTabs stream={stream} search={search} onPublish={setPublishing} />
      <div id="origins">
        {standby ? null : <OriginsSection of={stream} />}
      </div>
      <Suspense>{archives ? <ArchiveSection stream={stream} /> : null}</Suspense>
      {showReplicas && (
        <Section
          title="Replicas"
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
