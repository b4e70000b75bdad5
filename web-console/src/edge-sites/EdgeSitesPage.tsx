import { IconPlus } from '@tabler/icons-react';
import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { type EdgeSite, type EdgeSiteStatus, useEdgeSites, useEdgeSiteStatuses } from './api';
import { asApiError } from '../api/error';
import { MissingNodes } from '../connections/parts';
import { roundTrip } from '../connections/words';
import { FindingMark } from '../frame/FindingMark';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { count, plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { ErrorLine } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Empty, Note } from '../ui/states';
import { AddSiteDialog } from './AddSiteDialog';
import { SiteReadyDialog } from './SiteReadyDialog';
import { siteFinding, siteLag } from './words';

interface Row {
  site: EdgeSite;
  status: EdgeSiteStatus | undefined;
}

const DETAIL = '/accounts/$account/edge-sites/$site';

function State({ site, status }: Row) {
  const { state, word } = siteFinding(site, status);
  const since = status?.links[0]?.connected_at ?? status?.last_disconnected_at;
  return (
    <span className="two-lines">
      <StateMark state={state}>{word}</StateMark>
      <FindingMark about={({ kind, target }) => target.id === site.id && kind !== 'edge_site_disconnected'} />
      {since ? (
        <span className="tiny ink3">
          <Ago time={since} />
        </span>
      ) : null}
    </span>
  );
}

const COLUMNS: Column<Row>[] = [
  {
    id: 'name',
    header: 'Site',
    cellClassName: 'client-cell',
    sortFirst: 'asc',
    sortValue: ({ site }) => site.name,
    cell: ({ site }) => (
      <span className="two-lines">
        <Link className="resource cut" to={DETAIL} params={{ account: site.account_id, site: site.id }}>
          {site.name}
        </Link>
        <span className="tiny ink3 mono cut">{site.domain}</span>
      </span>
    ),
  },
  {
    id: 'state',
    header: 'State',
    sortFirst: 'desc',
    sortValue: ({ site, status }) => siteFinding(site, status).word,
    cell: (row) => <State {...row} />,
  },
  {
    id: 'rtt',
    header: 'Round trip',
    className: 'num from-desk',
    cell: ({ status }) => roundTrip(status?.links[0]?.rtt),
  },
  {
    id: 'reconnects',
    header: 'Reconnects, 24 h',
    className: 'num from-desk',
    sortFirst: 'desc',
    sortValue: ({ status }) => status?.reconnects ?? 0,
    cell: ({ status }) => (status ? count(status.reconnects) : '–'),
  },
  { id: 'lag', header: 'Lag', className: 'num', cell: ({ status }) => siteLag(status) },
  {
    id: 'credential',
    header: 'Credential expires',
    className: 'num from-wide',
    cell: ({ site }) => (site.credential_expires_at ? <Ago time={site.credential_expires_at} /> : '–'),
  },
];

export function EdgeSitesPage() {
  const { account } = useParams({ from: '/accounts/$account/edge-sites/' });
  const navigate = useNavigate();
  const sites = useEdgeSites(account);
  const statuses = useEdgeSiteStatuses(account);
  const denied = useDenied('credentials:write');
  const limit = useHere().account.limits.leaf_nodes;
  const [adding, setAdding] = useState(false);
  const [added, setAdded] = useState<{ site: EdgeSite; creds: string } | null>(null);
  const full = sites.data !== undefined && limit >= 0 && sites.data.length >= limit;
  const open = (site: EdgeSite) => void navigate({ to: DETAIL, params: { account, site: site.id } });
  const add = (
    <Button
      look="primary"
      blocked={denied ?? (full ? `The account’s limit of leaf nodes is ${count(limit)}.` : null)}
      onClick={() => setAdding(true)}
    >
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Add edge site
    </Button>
  );
  const empty = (
    <Empty title="No edge site yet">
      <p className="ink2">
        A shop or a factory runs a small NATS server of its own. It keeps storing while its link is down, and a stream
        here catches up afterwards.
      </p>
      {add}
    </Empty>
  );
  return (
    <>
      <PageHead
        tab="Edge sites"
        title="Edge sites"
        facts={
          sites.data ? (
            <span>{plural(sites.data.length, 'site') + (limit >= 0 ? ` of ${count(limit)}` : '')}</span>
          ) : null
        }
        actions={add}
      />
      {full ? <LimitNote account={account} limit={limit} /> : null}
      {statuses.error && sites.data ? <ErrorLine error={asApiError(statuses.error)} /> : null}
      <MissingNodes missing={statuses.data?.[0]?.missing ?? []} />
      <Listing query={sites} what="edge sites" columns={['Site', 'State', 'Lag']} empty={empty}>
        {(all) => (
          <DataTable
            caption="Edge sites"
            columns={COLUMNS}
            rows={all.map((site) => ({ site, status: statuses.data?.find((one) => one.site_id === site.id) }))}
            rowId={({ site }) => site.id}
            sort={{ id: 'name', desc: false }}
            onOpen={({ site }) => open(site)}
            className={statuses.error ? 'stale-values' : undefined}
          />
        )}
      </Listing>
      {adding ? (
        <AddSiteDialog
          account={account}
          onClose={() => setAdding(false)}
          onAdded={(site, creds) => {
            setAdding(false);
            setAdded({ site, creds });
          }}
        />
      ) : null}
      {added ? <SiteReadyDialog {...added} onDone={() => open(added.site)} /> : null}
    </>
  );
}

function LimitNote({ account, limit }: { account: string; limit: number }) {
  const { org } = useHere();
  return (
    <Note tone="held" title={`The account may have ${plural(limit, 'leaf node')}, and each site needs one`}>
      <Link to="/accounts/$account/settings" params={{ account }} search={{ edit: 'limits' }}>
        Raise the account’s limit
      </Link>
      , as far as{' '}
      <Link to="/orgs/$org/limits" params={{ org: org.id }}>
        your plan allows
      </Link>
      .
    </Note>
  );
}
