import { IconPlus } from '@tabler/icons-react';
import { Link, useParams } from '@tanstack/react-router';
import { useHasBilling } from '../billing/api';
import { asApiError } from '../api/error';
import { useOverview } from '../api/health';
import { useAccount, useAudit } from '../api/queries';
import { RecentRefusals } from '../connections/RecentRefusals';
import { ownStreams } from '../lib/account-words';
import { useHere } from '../frame/here';
import { bytes, fromNow, plural, rate } from '../lib/format';
import { useNow } from '../lib/use-now';
import { useAllowedInOrganization } from '../frame/permissions';
import { GuardedLink } from '../frame/GuardedLink';
import { AuditTable } from '../audit/AuditTable';
import { Command } from '../ui/Copy';
import { ErrorPanel } from '../ui/ErrorPanel';
import { PageHead, Section } from '../ui/Page';
import { Empty, Loading, Note, Reconnecting } from '../ui/states';
import { Backlogs } from './Backlogs';
import { Limits } from './Limits';
import { Problems, WorstProblem } from './Problems';
import { ThisMonth } from './ThisMonth';
import { BusiestSubjects, Traffic } from './Traffic';
import { usePromptCheck } from './use-prompt-check';
import { SampleWords } from '../streams/list-parts';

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
  const totals = overview && overview.totals.without_leader < overview.sample.streams ? overview.totals : null;
  usePromptCheck(id, overview);

  return (
    <>
      <PageHead
        tab={`Overview of ${here.account.name}`}
        title="Overview"
        facts={
          data ? (
            <>
              {data.usage ? (
                <span>
                  {plural(ownStreams(data.usage), 'stream')}, {plural(data.usage.consumers, 'consumer')}
                  {data.usage.connections === null ? '' : `, ${plural(data.usage.connections, 'connection')}`}
                </span>
              ) : null}
              {totals ? (
                <span>
                  {plural(totals.messages, 'message')} ({bytes(totals.bytes)}) stored{totals.in_rate === null ? '' : `, ${rate(totals.in_rate)} in`}
                </span>
              ) : null}
              {overview ? <SampleWords sample={overview.sample} /> : null}
              {sync?.state === 'syncing' ? <span>Applying your latest changes</span> : null}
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
      <WorstProblem account={id} />
      {account.error && !data ? <ErrorPanel what="The account could not be read" error={asApiError(account.error)} onRetry={() => void account.refetch()} /> : null}
      {streams.error && !streams.data ? (
        <ErrorPanel what="Streams could not be read" error={asApiError(streams.error)} safe="Clients that publish and subscribe are not affected by this page." onRetry={() => void streams.refetch()} />
      ) : null}
      {overview?.sample.streams === 0 ? (
        <Empty title="No stream yet">
          <p className="ink2">Messages go straight to whoever listens. A stream keeps them for consumers that come later.</p>
          <Command>nats stream add ORDERS --subjects "orders.&gt;" --defaults</Command>
          <GuardedLink needs="streams:write" look="primary" to="/accounts/$account/streams/~new" params={{ account: id }}>
            <IconPlus size={15} stroke={1.8} aria-hidden="true" />
            Create stream
          </GuardedLink>
        </Empty>
      ) : null}
      <div className="columns">
        <div>
          <Problems account={id} />
          {streams.isPending ? <Loading what="streams" columns={['Stream', 'In', 'Out']} rows={3} /> : null}
          {overview ? <Backlogs account={id} overview={overview} /> : null}
          <Traffic id={id} account={data ?? here.account} />
          {mayAudit ? (
            <Section
              title="Latest changes"
              end={
                <Link to="/orgs/$org/audit" params={{ org: here.org.id }}>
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
          <Section
            title="Limits"
            aside="this account’s part of the plan"
            end={
              <Link to="/orgs/$org/limits" params={{ org: here.org.id }}>
                Plan limits
              </Link>
            }
          >
            {data ? <Limits account={data} /> : null}
          </Section>
          <BusiestSubjects id={id} streams={overview?.busiest_streams ?? []} />
          <RecentRefusals accountId={id} />
        </div>
      </div>
    </>
  );
}
