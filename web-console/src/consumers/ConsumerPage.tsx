import { Menu } from '@mantine/core';
import { IconHistory, IconPencil, IconPlayerPause, IconPlayerPlay, IconTrash } from '@tabler/icons-react';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { ObjectFindings } from '../frame/ObjectFindings';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import { useAccount, useConsumer, useRefresh, useStream } from '../api/queries';
import type { Consumer, Stream } from '../api/types';
import { useWrite } from '../api/use-write';
import { ConsumerClients } from '../connections/ConsumerClients';
import { Charts } from '../history/Charts';
import { consumerCharts } from '../history/specs';
import { ackWindow } from '../lib/account-words';
import { big, count, lastTime, plural, rate } from '../lib/format';
import { addsToStallNote } from './consumer-stall';
import { lagTime } from '../lib/lag';
import { filtersOf } from '../lib/stream-words';
import { timeline } from './timeline';
import { useNow } from '../lib/use-now';
import { useRates } from '../lib/use-rates';
import { useDenied } from '../frame/permissions';
import { GuardedLink } from '../frame/GuardedLink';
import { Button, ButtonLink } from '../ui/Button';
import { Command } from '../ui/Copy';
import { DangerDialog } from '../ui/DangerDialog';
import { ErrorPanel } from '../ui/ErrorPanel';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { SeqTimeline } from './SeqTimeline';
import { CopyTerraform } from '../ui/Terraform';
import { StateMark } from '../ui/StateMark';
import { SubjectList } from '../ui/SubjectChip';
import { Loading, Note, Reconnecting } from '../ui/states';
import { noteDone } from '../ui/done-notes';
import { RedriveNote } from '../dead-letters/RedriveNote';
import { AnswersSection } from './AnswersSection';
import { ConnectorNote, useOwner } from './ConnectorNote';
import { PauseDialog, resume } from './PauseDialog';
import { KeysSection } from './KeysSection';
import { PendingSection } from './PendingSection';
import { PinsSection } from './PinsSection';
import { SettingsSection } from './SettingsSection';
import { useDeleteImpact } from './use-delete-impact';
import { StallNote } from './StallNote';
import { WorkerSection } from './WorkerSection';
import { MoveDialog } from './MoveDialog';
import type { Move } from './move-search';
import { ManagedFields } from '../streams/ManagedFields';
import { natsCommand } from '../lib/shell';
import { removalFigures } from '../lib/removal';

export function ConsumerPage() {
  const {
    account,
    stream: streamName,
    consumer: name,
  } = useParams({ from: '/accounts/$account/streams/$stream/consumers/$consumer' });
  const query = useConsumer(account, streamName, name);
  const stream = useStream(account, streamName);
  if (query.isPending || stream.isPending)
    return <Loading what={`consumer ${name}`} columns={['Position', 'Behind', 'Unacknowledged']} rows={4} />;
  if (!query.data || !stream.data) {
    const error = asApiError(query.error ?? stream.error);
    if (error.status === 404) {
      return (
        <div className="placard">
          <h1 className="h2">
            No consumer <span className="mono break">{name}</span> on <span className="mono break">{streamName}</span>
          </h1>
          <p className="ink2">It may have been deleted, or was ephemeral and ended with its client.</p>
          <ButtonLink
            look="primary"
            to="/accounts/$account/streams/$stream"
            params={{ account, stream: streamName }}
            search={{ tab: 'consumers' }}
          >
            Consumers of {streamName}
          </ButtonLink>
        </div>
      );
    }
    return (
      <ErrorPanel
        page
        what={`Consumer ${name} could not be read`}
        error={error}
        safe="Its clients are not affected by this page."
        onRetry={() => void query.refetch()}
      />
    );
  }
  return (
    <>
      {query.error ? <Reconnecting query={{ ...query, error: asApiError(query.error) }} /> : null}
      <Detail
        account={account}
        consumer={query.data}
        stream={stream.data}
        readAt={query.dataUpdatedAt}
        streamReadAt={stream.dataUpdatedAt}
        stale={Boolean(query.error)}
      />
    </>
  );
}

/** The broker keeps this time only in the leader's memory, so a consumer that has moved has none. */
function lastActive({ consumer_seq: seq, last_active: time }: Consumer['delivered'], now: number): string {
  if (time) return lastTime(time, now);
  return big(seq) > 0n ? 'last time unknown' : 'never';
}

interface Props {
  account: string;
  consumer: Consumer;
  stream: Stream;
  readAt: number;
  streamReadAt: number;
  stale: boolean;
}

function Detail({ account, consumer, stream, readAt, streamReadAt, stale }: Props) {
  const navigate = useNavigate();
  const refresh = useRefresh();
  const now = useNow(2_000);
  const [dialog, setDialog] = useState<'pause' | 'delete' | null>(null);
  const { move } = useSearch({ from: '/accounts/$account/streams/$stream/consumers/$consumer/' });
  const setMove = (next?: Move) =>
    void navigate({ to: '.', search: { move: next }, replace: true, resetScroll: false });
  const no = useDenied('consumers:write');
  const owner = useOwner(consumer);
  const health = owner ? null : consumer.health;
  const most = ackWindow(consumer.max_ack_pending ?? -1, useAccount(account).data, stream.num_replicas ?? 1);
  const charts = useMemo(() => consumerCharts({ ...consumer, max_ack_pending: most }), [consumer, most]);
  const key = `${stream.name}/${consumer.name}`;
  const rates = useRates(
    `consumer/${account}`,
    useMemo(
      () =>
        new Map([
          [`${key}/out`, big(consumer.delivered.consumer_seq)],
          [`${key}/ack`, big(consumer.ack_floor.consumer_seq)],
        ]),
      [key, consumer.delivered.consumer_seq, consumer.ack_floor.consumer_seq],
    ),
    readAt,
  );
  const inflow = useRates(
    `streams/${account}`,
    useMemo(() => new Map([[stream.name, big(stream.state.last_seq)]]), [stream.name, stream.state.last_seq]),
    streamReadAt,
  )(stream.name);
  const out = rates(`${key}/out`);
  const acked = rates(`${key}/ack`);
  const ackFloor = consumer.ack_policy === 'none' ? consumer.delivered.stream_seq : consumer.ack_floor.stream_seq;
  const line = timeline({
    firstSeq: stream.state.first_seq,
    lastSeq: stream.state.last_seq,
    ackFloor,
    delivered: consumer.delivered.stream_seq,
  });
  const filters = filtersOf(consumer);
  const behind = big(consumer.num_pending) + BigInt(consumer.num_ack_pending);
  const empty = stream.state.last_seq === '0';
  const impact = useDeleteImpact(account, consumer, dialog === 'delete');
  const resuming = useWrite({ changes: ['consumer', 'consumers'], send: () => resume(account, consumer) });
  const onResume = () =>
    resuming.mutate(undefined, { onSuccess: () => noteDone(`Consumer ${consumer.name} resumed.`) });

  return (
    <>
      <PageHead
        tab={consumer.name}
        title={
          <>
            <span className="mono break">{consumer.name}</span>
            {stale ? (
              <StateMark state="stale">Old values</StateMark>
            ) : health?.reason !== 'redelivering' ? null : (
              <StateMark state={health.state}>{health.message}</StateMark>
            )}
          </>
        }
        facts={
          <>
            <span>
              {consumer.type === 'pull' ? 'Pull' : 'Push'}, {consumer.durable_name ? 'durable' : 'ephemeral'}
            </span>
            {filters.length ? <SubjectList subjects={filters} most={3} /> : <span>all subjects</span>}
            {consumer.description ? <span>{consumer.description}</span> : null}
          </>
        }
        actions={
          consumer.standby ? null : owner && !owner.gone ? (
            consumer.paused && (
              <Button blocked={no} onClick={onResume}>
                Resume
              </Button>
            )
          ) : (
            <>
              {owner ? null : <CopyTerraform kind="consumer" object={consumer} what={`consumer ${consumer.name}`} />}
              <GuardedLink
                needs="consumers:write"
                to="/accounts/$account/streams/$stream/consumers/$consumer/edit"
                params={{ account, stream: stream.name, consumer: consumer.name }}
              >
                <IconPencil size={15} stroke={1.6} aria-hidden="true" />
                Edit
              </GuardedLink>
              {consumer.paused ? (
                <Button blocked={no ?? (resuming.isPending ? 'The call is under way.' : null)} onClick={onResume}>
                  <IconPlayerPlay size={15} stroke={1.6} aria-hidden="true" />
                  Resume
                </Button>
              ) : (
                <Button blocked={no} onClick={() => setDialog('pause')}>
                  <IconPlayerPause size={15} stroke={1.6} aria-hidden="true" />
                  Pause
                </Button>
              )}
              <Button blocked={no} onClick={() => setMove('hour')}>
                <IconHistory size={15} stroke={1.6} aria-hidden="true" />
                Replay or skip
              </Button>
              <MoreActions what="delete" blocked={no}>
                <Menu.Item
                  data-autofocus
                  className="menu-item danger"
                  onClick={() => setDialog('delete')}
                  leftSection={<IconTrash size={16} stroke={1.6} aria-hidden="true" />}
                >
                  Delete consumer
                </Menu.Item>
              </MoreActions>
            </>
          )
        }
      />
      {resuming.call.error ? (
        <ErrorPanel what="The consumer was not resumed" error={resuming.call.error} onRetry={onResume} />
      ) : null}
      {consumer.standby ? (
        <Note tone="held" title="Standby: it delivers nothing here.">
          Workers use the live stream.
        </Note>
      ) : owner ? (
        <ConnectorNote account={account} owner={owner} />
      ) : stale ? null : (
        <StallNote consumer={consumer} />
      )}
      <ObjectFindings
        of={{ stream: stream.name, consumer: consumer.name }}
        only={(finding) => Boolean(owner) || addsToStallNote(finding)}
      />
      <RedriveNote account={account} stream={stream.name} consumer={consumer.name} redrive={consumer.status?.redrive} />
      <Section
        first
        title={
          <>
            Position in{' '}
            <Link to="/accounts/$account/streams/$stream" params={{ account, stream: stream.name }} className="mono">
              {stream.name}
            </Link>
          </>
        }
        aside={line.broken ? 'not to scale left of the break' : null}
        end={
          behind === 0n
            ? 'no backlog'
            : `${plural(behind, filters.length ? 'matching message' : 'message')}${typeof consumer.lag_seconds === 'number' ? `, ${lagTime(consumer)}` : ''} behind`
        }
      >
        {empty ? (
          <p className="ink2">The stream has had no message yet.</p>
        ) : (
          <SeqTimeline
            line={line}
            pending={consumer.num_pending}
            ackPending={consumer.num_ack_pending}
            redelivered={consumer.num_redelivered}
            most={consumer.ack_policy === 'none' ? null : most}
            endNote={inflow ? `, moving ${rate(inflow)}` : ''}
          />
        )}
      </Section>
      <div className="columns">
        <div>
          {owner || consumer.standby || consumer.type !== 'pull' ? null : (
            <WorkerSection key={key} account={account} consumer={consumer} />
          )}
          <KeysSection consumer={consumer} />
          {consumer.ack_policy === 'none' ? null : <PendingSection consumer={consumer} />}
          <Section title="Now" aside="rates are measured while this page is open">
            <table>
              <caption className="vh">Figures of {consumer.name}</caption>
              <tbody>
                <tr>
                  <td className="ink2">Delivered</td>
                  <td className="num bold">{out === null ? <span className="ink3">measuring</span> : rate(out)}</td>
                  <td className="num ink3">{lastActive(consumer.delivered, now)}</td>
                </tr>
                {consumer.ack_policy === 'none' ? null : (
                  <tr>
                    <td className="ink2">Acknowledged in order</td>
                    <td className="num bold">
                      {acked === null ? <span className="ink3">measuring</span> : rate(acked)}
                    </td>
                    <td className="num ink3">{lastActive(consumer.ack_floor, now)}</td>
                  </tr>
                )}
                {consumer.type === 'pull' ? (
                  <tr>
                    <td className="ink2">Waiting pulls</td>
                    <td className="num bold">{count(consumer.num_waiting)}</td>
                    <td className="num ink3">{consumer.num_waiting === 0 ? 'no client asks now' : ''}</td>
                  </tr>
                ) : null}
              </tbody>
            </table>
          </Section>
          {consumer.priority_policy === 'pinned_client' ? <PinsSection consumer={consumer} /> : null}
          <Section title="The same from a terminal" aside="both only read">
            <div className="stack" style={{ maxWidth: 640 }}>
              <Command>{natsCommand('consumer info', [stream.name, consumer.name])}</Command>
              <Command>{natsCommand('consumer report', [stream.name])}</Command>
            </div>
          </Section>
        </div>
        <div>
          <ConsumerClients
            accountId={account}
            stream={stream.name}
            consumer={consumer.name}
            deliverSubject={consumer.deliver_subject}
          />
          {consumer.ack_policy === 'none' ? null : <AnswersSection consumer={consumer} />}
          <SettingsSection consumer={consumer} />
          <ManagedFields account={account} stream={stream.name} kind="consumer" config={consumer} />
        </div>
      </div>
      <Section title="History">
        {consumer.durable_name ? (
          <Charts subject={{ account, stream: stream.name, consumer: consumer.name }} charts={charts} />
        ) : (
          <p className="ink2">An ephemeral consumer has no history of its own. It counts in that of its stream.</p>
        )}
      </Section>
      <PauseDialog account={account} consumer={consumer} opened={dialog === 'pause'} onClose={() => setDialog(null)} />
      {move && !consumer.standby ? (
        <MoveDialog key={`${key}/${move}`} consumer={consumer} initial={move} onClose={() => setMove()} />
      ) : null}
      <DangerDialog
        opened={dialog === 'delete'}
        onClose={() => setDialog(null)}
        act="Delete consumer"
        name={consumer.name}
        impact={[
          { what: 'Unacknowledged messages', figure: count(impact.num_ack_pending), more: 'their acks are refused' },
          { what: 'Pulls that end', figure: count(impact.num_waiting) },
          {
            what: 'Not yet delivered',
            figure: count(impact.num_pending),
            more:
              stream.retention === 'interest' ? 'removed unless another consumer wants them' : `stay in ${stream.name}`,
          },
          ...(impact.removal ? [{ what: 'Stored messages removed', ...removalFigures(impact.removal) }] : []),
        ]}
        consequence={`Its place in the stream is forgotten. A new consumer of the same name starts where its settings say.${consumer.dead_letter_subject ? ' Unfinished redriven messages become dead letters again.' : ''}`}
        onConfirm={async () => {
          await api.DELETE('/v1/accounts/{account}/streams/{stream}/consumers/{consumer}', {
            params: {
              path: { account, stream: stream.name, consumer: consumer.name },
              header: { 'If-Match': consumer.etag },
            },
          });
          noteDone(`Consumer ${consumer.name} deleted.`);
          await navigate({
            to: '/accounts/$account/streams/$stream',
            params: { account, stream: stream.name },
            search: { tab: 'consumers' },
          });
          await refresh('consumers', 'stream', 'streams', 'account');
        }}
      />
    </>
  );
}
