import { useNavigate, useSearch } from '@tanstack/react-router';
import { asApiError } from '../api/error';
import { useAudit } from '../api/queries';
import { useOrgHere } from '../frame/here';
import { auditCsv } from './audit-csv';
import { AuditTable } from './AuditTable';
import { Button } from '../ui/Button';
import { DownloadList } from '../ui/DownloadList';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Views } from '../ui/Field';
import { PageHead } from '../ui/Page';
import { Empty, Loading, NoMatch, Reconnecting } from '../ui/states';
import { VerifyAudit } from './VerifyAudit';

const SINCE_WORDS = { '1h': '1 h', '24h': '24 h', '7d': '7 days' } as const;
const SINCE = { all: 0, '1h': 3_600_000, '24h': 86_400_000, '7d': 604_800_000 } as const;

/** What the log knows, by what it is about. */
const ACTIONS: Record<string, readonly string[]> = {
  Streams: ['stream.created', 'stream.updated', 'stream.purged', 'stream.deleted', 'stream.restored', 'stream.promoted', 'stream.failback_started', 'stream.standby_restored', 'stream.republish_started', 'schedule.created', 'schedule.cancelled', 'snapshot.created', 'snapshot.restored', 'snapshot.downloaded', 'snapshot.deleted', 'snapshot_schedule.created', 'snapshot_schedule.updated', 'snapshot_schedule.deleted'],
  Consumers: ['consumer.created', 'consumer.updated', 'consumer.paused', 'consumer.resumed', 'consumer.reset', 'consumer.deleted', 'dead_letters.redriven', 'dead_letters.discarded'],
  Messages: ['message.published', 'message.requested', 'kv_entry.put', 'counter.incremented'],
  Buckets: ['kv_bucket.created', 'kv_bucket.updated', 'kv_bucket.deleted', 'object_bucket.created', 'object_bucket.deleted'],
  Credentials: ['credential.issued', 'user.revoked', 'revocation.created', 'signing_key_group.created', 'signing_key_group.updated', 'signing_key_group.deleted', 'auth_callout.created', 'auth_callout.updated', 'auth_callout.deleted'],
  People: ['member.updated', 'member.removed', 'invitation.created', 'role.given'],
  'Sign-in': ['sso.updated', 'sso.removed', 'sign_in_policy.updated'],
  Tokens: ['service_account.created', 'token.created', 'token.rotated', 'token.revoked'],
  Account: ['account.created', 'account.updated', 'account.deleted', 'account.mirror_started', 'account.mirror_ended', 'account.switch_started', 'account.switch_ended', 'account.return_started', 'account.return_ended', 'account.mirroring_stopped', 'export.created', 'import.created', 'stream_share.created', 'stream_share.ended', 'stream_share.carried_over', 'stream_share.revoked'],
  Billing: ['subscription.changed', 'budget.created', 'budget.updated', 'budget.lifted', 'billing_profile.updated', 'organization.standing_changed'],
};

/** The choice of action that lists the whole log. */
const EVERYTHING = 'all';

const words = (action: string) => action.replace(/[._]/g, ' ');

export function AuditPage() {
  const { org } = useOrgHere();
  const search = useSearch({ from: '/orgs/$org/audit' });
  const navigate = useNavigate();
  const chosen = search.action === EVERYTHING ? undefined : search.action;
  const filtered = Boolean(chosen || search.since);
  const filter = { publishes: search.action ? 'include' : 'exclude', ...(chosen ? { action: chosen } : {}), ...(search.since ? { sinceMs: SINCE[search.since] } : {}) } as const;
  const query = useAudit(org.id, filter);
  const rows = query.data?.pages.flatMap((page) => page.data) ?? [];
  const known = Object.values(ACTIONS).flat();
  const seen = [...new Set([...rows.map((event) => event.action), ...(chosen ? [chosen] : [])])].filter((action) => !known.includes(action)).sort();
  const go = (change: { action?: string | undefined; since?: keyof typeof SINCE | undefined }) => {
    const next = { ...search, ...change };
    void navigate({
      to: '/orgs/$org/audit',
      params: { org: org.id },
      search: { ...(next.action ? { action: next.action } : {}), ...(next.since && next.since !== 'all' ? { since: next.since } : {}) },
      replace: true,
    });
  };
  return (
    <>
      <PageHead tab="Audit log" title="Audit log" actions={<VerifyAudit org={org.id} />} facts={<span>What was changed in {org.name}, by whom, from where. Newest first.</span>} />
      <div className="toolbar">
        <span className="input quiet fill" style={{ width: 250 }}>
          <select aria-label="Action" value={search.action ?? ''} onChange={(event) => go({ action: event.target.value || undefined })}>
            <option value="">All but publishes by tokens</option>
            <option value={EVERYTHING}>All actions</option>
            {Object.entries(ACTIONS).map(([group, actions]) => (
              <optgroup key={group} label={group}>
                {actions.map((action) => (
                  <option key={action} value={action}>
                    {words(action)}
                  </option>
                ))}
              </optgroup>
            ))}
            {seen.length ? (
              <optgroup label="Others">
                {seen.map((action) => (
                  <option key={action} value={action}>
                    {words(action)}
                  </option>
                ))}
              </optgroup>
            ) : null}
          </select>
        </span>
        <span className="to-end">
          <Views
            label="When"
            value={search.since ?? 'all'}
            onChange={(since) => go({ since })}
            options={[
              { value: 'all', label: 'All' },
              { value: '7d', label: SINCE_WORDS['7d'] },
              { value: '24h', label: SINCE_WORDS['24h'] },
              { value: '1h', label: SINCE_WORDS['1h'] },
            ]}
          />
        </span>
      </div>
      {query.error && query.data ? <Reconnecting query={{ ...query, error: asApiError(query.error) }} /> : null}
      {query.isPending ? <Loading what="the audit log" columns={['Time', 'Action', 'Actor', 'IP address']} /> : null}
      {query.error && !query.data ? <ErrorPanel what="The audit log could not be read" error={asApiError(query.error)} onRetry={() => void query.refetch()} /> : null}
      {query.data && rows.length === 0 ? (
        filtered ? (
          <NoMatch
            title="No matching event"
            filters={[
              ...(chosen ? [{ name: 'what', value: words(chosen), onRemove: () => go({ action: undefined }) }] : []),
              ...(search.since ? [{ name: 'within', value: SINCE_WORDS[search.since], onRemove: () => go({ since: undefined }) }] : []),
            ]}
            onClear={() => go({ action: undefined, since: undefined })}
          >
            The log itself is kept whole.
          </NoMatch>
        ) : (
          <Empty title="Nothing changed yet" drawing={false}>
            <p className="ink2">Each change made through the console or the API is kept here.</p>
          </Empty>
        )
      ) : null}
      {rows.length > 0 ? (
        <>
          <AuditTable events={rows} caption={`Changes in ${org.name}`} />
          <div className="table-foot">
            <span>{rows.length} shown</span>
            {query.hasNextPage ? (
              <Button blocked={query.isFetchingNextPage ? 'The next 50 are being read.' : null} onClick={() => void query.fetchNextPage()}>
                Older 50
              </Button>
            ) : (
              <span>{filtered || !search.action ? 'That is all of them.' : 'This is the whole log.'}</span>
            )}
            <DownloadList name="audit-log" read={() => auditCsv(org.id, filter)} />
          </div>
        </>
      ) : null}
    </>
  );
}
