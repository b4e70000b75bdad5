import { Link } from '@tanstack/react-router';
import type { AuthCallout } from '../api/callout';
import { useConnectInfo, useGroups, useTree, useUsers } from '../api/queries';
import { useConnectionEvents, useConnections } from '../connections/api';
import { EventsTable } from '../connections/EventsTable';
import { plural } from '../lib/format';
import { saveFile } from '../lib/save-file';
import { Button } from '../ui/Button';
import { Command, CopyButton } from '../ui/Copy';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { ShortKey } from '../ui/ShortKey';
import { StateMark } from '../ui/StateMark';
import { SyncMark } from '../ui/SyncMark';

const REFUSALS_SHOWN = 5;

interface Props {
  callout: AuthCallout;
}

export function CalloutDetail({ callout }: Props) {
  return (
    <>
      <Service callout={callout} />
      <Accounts callout={callout} />
      <Sentinel callout={callout} />
      <RefusedLogins account={callout.account_id} />
    </>
  );
}

function Service({ callout: { account_id: account, service_user_id: user, xkey, sync } }: Props) {
  const name = useUsers(account).data?.data.find(({ id }) => id === user)?.name;
  const { total, missing } = useConnections(account, { 'filter[user]': user, 'page[size]': 1 });
  return (
    <Section title="Your service" first>
      <dl className="pairs">
        <dt>Service user</dt>
        <dd>
          <Link className="mono" to="/accounts/$account/connections" params={{ account }} search={{ user }}>
            {name ?? user}
          </Link>
        </dd>
        <dt>Status</dt>
        <dd>
          {total ? (
            <StateMark state="steady">{plural(total, 'connection')}</StateMark>
          ) : total === 0 && missing.length === 0 ? (
            <StateMark state="fault">not connected: logins fail</StateMark>
          ) : (
            'unknown'
          )}
        </dd>
        <dt>Encryption</dt>
        <dd>{xkey ? <ShortKey text={xkey} what="public xkey" /> : 'off'}</dd>
        <dt>Broker</dt>
        <dd>
          <SyncMark sync={sync} />
        </dd>
      </dl>
    </Section>
  );
}

function OwnKeys({ account }: { account: string }) {
  const groups = useGroups(account).data?.filter((group) => group.key_holder === 'tenant');
  if (!groups) return '–';
  return (
    <Link to="/accounts/$account/credentials" params={{ account }} search={{ tab: 'groups' }}>
      {groups.length ? groups.map(({ name }) => name).join(', ') : <StateMark state="fault">Add a key</StateMark>}
    </Link>
  );
}

const COLUMNS: Column<{ id: string; name: string; role: string; key: string | null }>[] = [
  {
    id: 'name',
    header: 'Account',
    cell: ({ id, name, role }) => (
      <span className="two-lines">
        <Link
          className="resource break"
          to="/accounts/$account/connections"
          params={{ account: id }}
          search={{ login: 'callout' }}
        >
          {name}
        </Link>
        <span className="tiny ink3">{role}</span>
      </span>
    ),
  },
  {
    id: 'key',
    header: 'Public key',
    className: 'from-desk',
    cell: ({ key, name }) => (key ? <ShortKey text={key} what={`public key of ${name}`} /> : '–'),
  },
  { id: 'groups', header: 'Your signing keys', cellClassName: 'break', cell: ({ id }) => <OwnKeys account={id} /> },
];

function Accounts({ callout }: Props) {
  const tree = useTree().data;
  const rows = [...new Set([callout.account_id, ...callout.target_account_ids])].map((id) => {
    const found = tree?.find(({ account }) => account.id === id);
    const role = id === callout.account_id ? 'This account' : found ? `Target in ${found.project.name}` : 'Target';
    return { id, role, name: found?.account.name ?? id, key: found?.account.public_key ?? null };
  });
  return (
    <Section title="Accounts" aside="that your service may put users into">
      <DataTable caption="Accounts" columns={COLUMNS} rows={rows} rowId={({ id }) => id} />
    </Section>
  );
}

function Sentinel({ callout: { account_id: account, sentinel_jwt: jwt, sentinel_creds: creds } }: Props) {
  const server = useConnectInfo(account).data?.client_urls[0];
  return (
    <Section title="Sentinel">
      <div className="stack">
        <p className="ink2">
          Every client sends this credential with its own token or password. It permits nothing and is no secret, so you
          can ship it in a browser or an app.
        </p>
        <div className="line wrap">
          <Button size="compact" onClick={() => saveFile('sentinel.creds', new Blob([creds]))}>
            Download sentinel.creds
          </Button>
          <CopyButton text={jwt} what="sentinel JWT">
            Copy JWT
          </CopyButton>
        </div>
        {server ? <Command>{`nats --server ${server} --creds sentinel.creds --token "$TOKEN" rtt`}</Command> : null}
      </div>
    </Section>
  );
}

function RefusedLogins({ account }: { account: string }) {
  const events = useConnectionEvents(account, { 'filter[type]': 'login', 'page[size]': REFUSALS_SHOWN });
  return (
    <Section
      title="Refused logins"
      end={
        <Link to="/accounts/$account/connections" params={{ account }} search={{ tab: 'events', type: 'login' }}>
          All refused logins
        </Link>
      }
    >
      <Listing query={events} what="refused logins" rows={1} empty={<p className="ink2">No recent refusals.</p>}>
        {(rows) => <EventsTable account={account} events={rows} caption="Refused logins" />}
      </Listing>
    </Section>
  );
}
