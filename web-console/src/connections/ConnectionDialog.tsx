import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { type Connection, type ConnectionDetail, useConnection, useKick, useRevokeIssuance } from './api';
import { asApiError } from '../api/error';
import { useGroups } from '../api/queries';
import { useDenied } from '../frame/permissions';
import { bytes, count, plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { Dialog } from '../ui/Dialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { ShortKey } from '../ui/ShortKey';
import { Note } from '../ui/states';
import { SubjectChip } from '../ui/SubjectChip';
import { ConnectedWith } from './ConnectedWith';
import { UserName } from './DeviceLink';
import { useAddress } from './parts';
import { RevokeKeyDialog } from './RevokeKeyDialog';
import { clientName, KINDS, LOGINS, roundTrip, software } from './words';

type Subscription = ConnectionDetail['subscriptions'][number] & { id: string };

const SUBSCRIPTIONS: Column<Subscription>[] = [
  {
    id: 'subject',
    header: 'Subject',
    cellClassName: 'whole-subject',
    cell: (row) => <SubjectChip subject={row.subject} />,
  },
  { id: 'queue', header: 'Queue group', cellClassName: 'mono break', cell: (row) => row.queue ?? '–' },
  { id: 'delivered', header: 'Delivered', className: 'num', cell: (row) => count(row.delivered) },
];

export function ConnectionDialog({ id }: { id: string }) {
  const { account, change, show } = useAddress();
  const detail = useConnection(account, id);
  const kick = useKick(account);
  const denied = useDenied('credentials:write');
  const [revoking, setRevoking] = useState<Connection | null>(null);
  const connection = detail.data?.connection;
  const ended = detail.error !== null && asApiError(detail.error).status === 404;
  const user = connection?.credential.user_id;
  const signedByTenant = connection !== undefined && connection.login !== 'credential';
  const close = () => change({ connection: undefined });
  const showEvents = () =>
    show({ tab: 'events', ...(user ? { user } : signedByTenant ? { q: connection.credential.user_name } : {}) });
  const kicked = () => {
    noteDone('Connection closed. The client can connect again while its credential is valid.');
    close();
  };
  if (revoking && signedByTenant)
    return (
      <RevokeKeyDialog account={account} connection={revoking} onClose={() => setRevoking(null)} onDone={showEvents} />
    );
  if (revoking) return <RevokeDialog connection={revoking} onClose={() => setRevoking(null)} onDone={showEvents} />;
  const foot = connection && (
    <>
      <Button
        blocked={denied ?? (ended ? 'The connection has ended.' : kick.isPending ? 'The call is under way.' : null)}
        onClick={() => kick.mutate(id, { onSuccess: kicked })}
      >
        Kick
      </Button>
      <Button
        look="danger"
        blocked={
          denied ??
          (signedByTenant || connection.credential.issuance_id ? null : 'This credential was not issued here.')
        }
        onClick={() => setRevoking(connection)}
      >
        {signedByTenant ? 'Revoke key' : 'Revoke credential'}
      </Button>
      <span className="to-end">
        <Button look="ghost" onClick={showEvents}>
          Disconnects of this user
        </Button>
      </span>
    </>
  );
  return (
    <Dialog
      opened
      onClose={close}
      title={<span className="break">Connection {connection ? clientName(connection) : id}</span>}
      foot={foot}
    >
      {ended ? (
        <Note tone="held" mark="stale" role="status" title="This connection has ended">
          The reason is under Disconnects and refusals.
        </Note>
      ) : (
        <Listing query={detail} what="the connection" columns={['Subject']}>
          {(found) => <Detail account={account} detail={found} />}
        </Listing>
      )}
      {kick.call.error ? <ErrorLine error={kick.call.error} /> : null}
    </Dialog>
  );
}

function GroupLink({ account, id }: { account: string; id: string }) {
  const group = useGroups(account).data?.find((one) => one.id === id);
  return group ? (
    <>
      , group{' '}
      <Link className="mono" to="/accounts/$account/credentials" params={{ account }} search={{ tab: 'groups' }}>
        {group.name}
      </Link>
    </>
  ) : null;
}

function Detail({ account, detail }: { account: string; detail: ConnectionDetail }) {
  const { connection: it, subscriptions, consumers } = detail;
  const facts: Record<string, React.ReactNode> = {
    User: <UserName credential={it.credential} login={it.login} />,
    Login: (
      <>
        {LOGINS[it.login]}
        {it.signing_key_group_id ? <GroupLink account={account} id={it.signing_key_group_id} /> : null}
      </>
    ),
    'Public key': <ShortKey text={it.credential.public_key} what="public key" />,
    Client: `${software(it)}, ${KINDS[it.kind]}`,
    Address: `${it.ip}, port ${it.port}, ${it.tls_version ? `TLS ${it.tls_version}` : 'without TLS'}`,
    Node: [it.node, it.cluster].filter(Boolean).join(' in '),
    Connected: <Ago time={it.connected_at} />,
    'Last active': <Ago time={it.last_active_at} />,
    'Round trip': roundTrip(it.rtt),
    Published: `${plural(BigInt(it.in_messages), 'message')}, ${bytes(it.in_bytes)}`,
    Received: `${plural(BigInt(it.out_messages), 'message')}, ${bytes(it.out_bytes)}`,
    'Pending bytes': bytes(it.pending_bytes),
  };
  if (consumers.length) {
    facts['Pulls from'] = (
      <span className="line wrap">
        {consumers.map(({ stream, consumer }) => (
          <Link
            key={`${stream}/${consumer}`}
            className="mono"
            to="/accounts/$account/streams/$stream/consumers/$consumer"
            params={{ account, stream, consumer }}
          >
            {stream}/{consumer}
          </Link>
        ))}
      </span>
    );
  }
  return (
    <>
      <dl className="pairs">
        {Object.entries(facts).flatMap(([name, value]) => [
          <dt key={name}>{name}</dt>,
          <dd key={`${name} value`}>{value}</dd>,
        ])}
      </dl>
      <h3 className="label">
        {plural(it.subscriptions, 'subscription')}
        {it.subscriptions > subscriptions.length ? `, of which ${count(subscriptions.length)} are shown` : ''}
      </h3>
      {subscriptions.length ? (
        <DataTable
          caption="Subscriptions"
          columns={SUBSCRIPTIONS}
          rows={subscriptions.map((row, at) => ({ ...row, id: `subscription-${at}` }))}
          rowId={(row) => row.id}
        />
      ) : null}
    </>
  );
}

function RevokeDialog({
  connection,
  onClose,
  onDone,
}: {
  connection: Connection;
  onClose: () => void;
  onDone: () => void;
}) {
  const { account } = useAddress();
  const revoke = useRevokeIssuance();
  const { user_name: name, issuance_id: issuance } = connection.credential;
  if (!issuance) return null;
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Revoke credential"
      title="Revoke this credential of"
      name={name}
      impact={[{ what: 'Credentials that stop working', figure: 1 }]}
      consequence="Its clients are disconnected and refused from now on. The user’s other credentials stay valid. Revoking has no undo."
      onConfirm={async () => {
        await revoke.mutateAsync(issuance);
        noteDone(`Credential of ${name} revoked.`);
        onDone();
      }}
    >
      <ConnectedWith accountId={account} issuanceId={issuance} />
    </DangerDialog>
  );
}
