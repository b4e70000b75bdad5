import { Menu } from '@mantine/core';
import { Link, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { ObjectFindings } from '../frame/ObjectFindings';
import { type EdgeSite, type EdgeSiteStatus, useEdgeSite, useEdgeSiteStatus } from './api';
import { MissingNodes } from '../connections/parts';
import { roundTrip } from '../connections/words';
import { useDenied } from '../frame/permissions';
import { bytes, count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Note } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import { Collections } from './Collections';
import { CollectDialog, DeleteDialog, IssueDialog, RenameDialog } from './SiteDialogs';
import { SiteSetup } from './SiteFiles';
import { siteFinding } from './words';

interface Shown {
  site: EdgeSite;
  status: EdgeSiteStatus;
}

export function EdgeSitePage() {
  const { site } = useParams({ from: '/accounts/$account/edge-sites/$site' });
  return (
    <Listing query={useEdgeSite(site)} what="the edge site" page>
      {(found) => <Site site={found} />}
    </Listing>
  );
}

function Site({ site }: { site: EdgeSite }) {
  const status = useEdgeSiteStatus(site.id);
  const denied = useDenied('credentials:write');
  const noStreams = useDenied('streams:write');
  const [dialog, setDialog] = useState<'collect' | 'issue' | 'rename' | 'delete' | null>(null);
  const { state, word } = siteFinding(site, status.data);
  const props = { site, onClose: () => setDialog(null) };
  return (
    <>
      <PageHead
        tab={site.name}
        title={<span className="break">{site.name}</span>}
        facts={
          <>
            <StateMark state={state}>{word}</StateMark>
            <span>
              Domain <span className="mono">{site.domain}</span>
            </span>
          </>
        }
        actions={
          <>
            <CopyTerraform kind="edge_site" object={site} what={`edge site ${site.name}`} />
            <Button blocked={denied} onClick={() => setDialog('issue')}>
              New credential
            </Button>
            <Button look="primary" blocked={noStreams} onClick={() => setDialog('collect')}>
              Collect a stream
            </Button>
            <MoreActions what="rename or delete" blocked={denied}>
              <Menu.Item onClick={() => setDialog('rename')}>Rename site</Menu.Item>
              <Menu.Item onClick={() => setDialog('delete')}>Delete site</Menu.Item>
            </MoreActions>
          </>
        }
      />
      <ObjectFindings of={{ id: site.id }} />
      <Listing query={status} what="the site’s state" columns={['Link']} rows={3}>
        {(found) => (
          <>
            <Troubles site={site} status={found} />
            <Section title="Link" first>
              <LinkFacts site={site} status={found} />
            </Section>
            <Section title="Collected streams">
              <Collections site={site} status={found} />
            </Section>
          </>
        )}
      </Listing>
      <Section title="Set-up">
        <div className="site-setup">
          <SiteSetup site={site} />
        </div>
      </Section>
      {dialog === 'collect' ? <CollectDialog {...props} /> : null}
      {dialog === 'issue' ? <IssueDialog {...props} /> : null}
      {dialog === 'rename' ? <RenameDialog {...props} /> : null}
      {dialog === 'delete' ? <DeleteDialog {...props} status={status.data} /> : null}
    </>
  );
}

function Troubles({ site, status }: Shown) {
  const refusal = status.state === 'connected' ? null : status.last_refusal;
  const domain = status.reported_domain;
  return (
    <>
      <MissingNodes missing={status.missing} />
      {refusal ? (
        <Note
          tone="fault"
          title={
            <>
              The site was refused <Ago time={refusal.last_at} />
            </>
          }
        >
          <span className="break">{refusal.reason}.</span>{' '}
          {refusal.type === 'limit' ? (
            <Link to="/accounts/$account/settings" params={{ account: site.account_id }} search={{ edit: 'limits' }}>
              Check the account’s limits, such as leaf nodes
            </Link>
          ) : null}
        </Note>
      ) : null}
      {domain !== null && domain !== site.domain ? (
        <Note
          tone="fault"
          title={`The site’s server has ${domain ? `the JetStream domain ${domain}` : 'no JetStream domain'}`}
        >
          Streams here look for it under {site.domain}. Start it with the configuration below.
        </Note>
      ) : null}
    </>
  );
}

function LinkFacts({ site, status }: Shown) {
  const [link] = status.links;
  const account = site.account_id;
  return (
    <dl className="pairs">
      {link ? (
        <>
          <dt>Connected</dt>
          <dd>
            <Ago time={link.connected_at} /> from {link.ip} to {link.node}, server {link.version}.{' '}
            <Link to="/accounts/$account/connections" params={{ account }} search={{ connection: link.id }}>
              Subscriptions
            </Link>
          </dd>
          <dt>Round trip</dt>
          <dd>{roundTrip(link.rtt)}</dd>
          <dt>Traffic of this link</dt>
          <dd>
            {bytes(link.in_bytes)} from the site, {bytes(link.out_bytes)} to it
          </dd>
        </>
      ) : null}
      <dt>Reconnects, 24 h</dt>
      <dd>{count(status.reconnects)}</dd>
      <dt>Last disconnect</dt>
      <dd>
        {status.last_disconnected_at ? (
          <>
            <Ago time={status.last_disconnected_at} />: {status.last_disconnect_reason}.{' '}
            <Link
              to="/accounts/$account/connections"
              params={{ account }}
              search={{ tab: 'events', user: site.user_id }}
            >
              All disconnects
            </Link>
          </>
        ) : (
          'none'
        )}
      </dd>
      <dt>Credential expires</dt>
      <dd>{site.credential_expires_at ? <Ago time={site.credential_expires_at} /> : 'There is no valid one.'}</dd>
    </dl>
  );
}
