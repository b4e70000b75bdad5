import { IconPlus } from '@tabler/icons-react';
import { Link, useParams } from '@tanstack/react-router';
import { AdvisorSummary } from '../advisor/AdvisorSummary';
import { useHasBilling } from '../billing/api';
import { asApiError } from '../api/error';
import { useOverview } from '../api/health';
import { useAccount, useAudit } from '../api/queries';
import type { Account } from '../api/types';
import { RecentRefusals } from '../connections/RecentRefusals';
import { jetStream, ownStreams } from '../lib/account-words';
import { useHere } from '../frame/here';
import { bytes, bytesLike, count, fromNow, plural, share } from '../lib/format';
import { useNow } from '../lib/use-now';
import { useAllowedInOrganization } from '../frame/permissions';
import { GuardedLink } from '../frame/GuardedLink';
import { AuditTable } from '../audit/AuditTable';
import { Command } from '../ui/Copy';
import { ErrorPanel } from '../ui/ErrorPanel';
import { LevelRow } from '../ui/LevelRow';
import { PageHead, Section } from '../ui/Page';
import { Empty, Loading, Note, Reconnecting } from '../ui/states';
import { AccountGauge } from './AccountGauge';
import { NeedsLook } from './NeedsLook';
import { ThisMonth } from './ThisMonth';
import { BusiestSubjects, Traffic } from './Traffic';
import { WorstConsumer } from './WorstConsumer';
import { SampleWords } from '../streams/list-parts';

function Limits({ account }: { account: Account }) {
  const { limits, usage } = account;
  const stored = jetStream(account);
  if (!usage) return <p className="small ink3">The broker could not be asked for usage.</p>;
  const rows = [
    { name: 'Storage on file', used: usage.storage_bytes, most: stored.storage_bytes, show: bytes, at: 'publishing to file streams is refused' },
    { name: 'Memory', used: usage.memory_bytes, most: stored.memory_bytes, show: bytes, at: 'publishing to memory streams is refused' },
    { name: 'Archive', used: usage.archive_bytes || null, most: limits.archive_bytes ?? 0, show: bytes, at: 'archiving stops' },
    { name: 'Streams and buckets', used: usage.streams, most: stored.streams, show: count, at: 'new ones are refused' },
    { name: 'Consumers', used: usage.consumers, most: stored.consumers, show: count, at: 'new consumers are refused' },
    { name: 'Connections', used: usage.connections, most: limits.connections, show: count, at: 'new clients are refused' },
  ].filter((row) => row.used !== null);
  const limited = rows.filter((row) => row.most >= 0).map((row) => ({ ...row, percent: share(row.used ?? 0, row.most) ?? 0 })).sort((a, b) => b.percent - a.percent);
  const free = rows.filter((row) => row.most < 0);
  return (
    <div className="stack" style={{ gap: 16 }}>
      {limited.map((row) => (
        <LevelRow key={row.name} name={row.name} percent={row.percent}>
          {row.show === bytes ? bytesLike(row.used ?? 0, row.most) : row.show(row.used ?? 0)} of {row.show(row.most)}
          {row.percent < 80 ? '' : `, ${row.at} at the limit`}
        </LevelRow>
      ))}
      {free.length ? (
        <p className="small ink3">
          Without a limit: {free.map((row) => `${row.name.toLowerCase()} ${row.show(row.used ?? 0)}`).join(', ')}.
        </p>
      ) : null}
    </div>
  );
}

export function OverviewPage() {
  const { account: id } = useParams({ from: '/accounts/$account/' });
  const here = useHere();
  const now = useNow(5_000);
  const account = useAccount(id);
  const streams = useOverview(id);
  const mayAudit = useAllowedInOrganization('audit:read');
  const mayBill = useAllowedInOrganization('billing:read');
  const hasBilling = useHasBilling(here.org.id);
  const audit = useAudit(here.org.id, {}, mayAudit);
  const overview = streams.data;
  const data = account.data;
  const changes = audit.data?.pages[0]?.data.slice(0, 6) ?? [];
  const sync = data?.sync;

  return (
    <>
      <PageHead
        tab={here.account.name}
        title={<span className="mono">{here.account.name}</span>}
        facts={
          data ? (
            <>
              {data.usage ? (
                <span>
                  {plural(ownStreams(data.usage), 'stream')}, {plural(data.usage.consumers, 'consumer')}
                  {data.usage.connections === null ? '' : `, ${plural(data.usage.connections, 'connection')}`}
                </span>
              ) : null}
              {overview ? <SampleWords sample={overview.sample} /> : null}
              {sync ? (
                <span>
                  {sync.state === 'synced'
                    ? 'All settings are in effect'
                    : sync.state === 'syncing'
                      ? 'Applying your latest changes'
                      : 'Your latest changes are not in effect'}
                </span>
              ) : null}
            </>
          ) : null
        }
        actions={
          <GuardedLink needs="streams:write" look="primary" to="/accounts/$account/streams/~new" params={{ account: id }}>
            <IconPlus size={15} stroke={1.8} aria-hidden="true" />
            Create stream
          </GuardedLink>
        }
      />
      {account.error && data ? (
        <Reconnecting query={{ ...account, error: asApiError(account.error) }} />
      ) : sync?.state === 'failed' ? (
        <Note tone="fault" title="The broker does not have the latest settings of this account.">
          This began {fromNow(sync.since, now)}. {sync.last_error ?? ''} It is tried again by itself; credentials issued before keep working.
        </Note>
      ) : null}
      {account.error && !data ? <ErrorPanel what="The account could not be read" error={asApiError(account.error)} onRetry={() => void account.refetch()} /> : null}
      {streams.isPending ? <Loading what="flow" columns={['In', 'Stored', 'Out']} rows={4} /> : null}
      {streams.error && !streams.data ? (
        <ErrorPanel what="Streams could not be read" error={asApiError(streams.error)} safe="Clients that publish and subscribe are not affected by this page." onRetry={() => void streams.refetch()} />
      ) : null}
      {overview ? (
        overview.sample.streams > 0 ? (
          <div style={{ paddingBottom: 22 }}>
            <WorstConsumer id={id} overview={overview} />
            {overview.totals.without_leader < overview.sample.streams ? <AccountGauge id={id} account={data} overview={overview} /> : null}
          </div>
        ) : (
          <Empty title="No stream yet">
            <p className="ink2">Messages go straight to whoever listens. A stream keeps them for consumers that come later.</p>
            <Command>nats stream add ORDERS --subjects "orders.&gt;" --defaults</Command>
            <GuardedLink needs="streams:write" look="primary" to="/accounts/$account/streams/~new" params={{ account: id }}>
              <IconPlus size={15} stroke={1.8} aria-hidden="true" />
              Create stream
            </GuardedLink>
          </Empty>
        )
      ) : null}
      <div className="columns">
        <div>
          <NeedsLook id={id} account={data} overview={overview} />
          <AdvisorSummary accountId={id} />
          <Traffic id={id} account={data} />
          {mayAudit ? (
            <Section
              title="Latest changes"
              end={
                <Link to="/accounts/$account/audit" params={{ account: id }}>
                  Audit log
                </Link>
              }
            >
              {audit.isPending ? <Loading what="changes" columns={['Time', 'What', 'Who']} rows={3} /> : null}
              {audit.error && !audit.data ? <ErrorPanel what="The changes could not be read" error={asApiError(audit.error)} onRetry={() => void audit.refetch()} /> : null}
              {audit.data ? changes.length ? <AuditTable events={changes} caption="Latest changes" brief /> : <p className="ink2">Nothing changed yet.</p> : null}
            </Section>
          ) : null}
        </div>
        <div>
          {mayBill && hasBilling ? <ThisMonth org={here.org} /> : null}
          <Section title="Closest to a limit">{data ? <Limits account={data} /> : null}</Section>
          <BusiestSubjects id={id} streams={overview?.busiest_streams ?? []} />
          <RecentRefusals accountId={id} />
        </div>
      </div>
    </>
  );
}
