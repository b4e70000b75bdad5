import { Menu } from '@mantine/core';
import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { useConnectInfo } from '../api/queries';
import { useConnections } from '../connections/api';
import { useDenied } from '../frame/permissions';
import { DeviceStreams } from '../streams/Relations';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { Copyable } from '../ui/Copyable';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { CopyTerraform } from '../ui/Terraform';
import { type Device, useDevice, useSessions } from './api';
import { queuedCount } from './backlog';
import { DeleteDeviceDialog, EditTopicsDialog, NewPasswordDialog } from './DeviceDialogs';
import { Filters } from './parts';
import { Refusals } from './Refusals';
import { SessionsTable } from './SessionsTable';
import './mqtt.css';

const NO_SESSION = (
  <p className="ink2">
    No session. To receive messages that are sent while it is offline, a device subscribes at QoS 1 or 2 with a
    persistent session.
  </p>
);

export function DevicePage() {
  const { device } = useParams({ from: '/accounts/$account/mqtt/devices/$device' });
  return (
    <Listing query={useDevice(device)} what="the device" page>
      {(found) => <Details key={found.id} device={found} />}
    </Listing>
  );
}

function Details({ device }: { device: Device }) {
  const account = device.account_id;
  const sessions = useSessions(account, { 'filter[device]': device.id });
  const url = useConnectInfo(account).data?.mqtt_url;
  return (
    <>
      <PageHead
        tab={device.name}
        title={<span className="mono break">{device.name}</span>}
        facts={
          <>
            <State device={device} />
            {sessions.data ? <span>Queued messages: {queuedCount(sessions.data, sessions.hasNextPage)}</span> : null}
            {url ? <Copyable text={url} what="MQTT address" /> : null}
          </>
        }
        actions={<Actions device={device} />}
      />
      <Section title="Access" first>
        <dl className="pairs">
          <dt>May publish to</dt>
          <dd>
            <Filters filters={device.publish} unfolded />
          </dd>
          <dt>May subscribe to</dt>
          <dd>
            <Filters filters={device.subscribe} unfolded />
          </dd>
          <dt>Password expiry</dt>
          <dd>{device.expires_at ? <Ago time={device.expires_at} /> : 'No valid password'}</dd>
          <dt>Last connected</dt>
          <dd>{device.last_connected_at ? <Ago time={device.last_connected_at} /> : 'never'}</dd>
        </dl>
      </Section>
      <Section
        title="Sessions"
        end={
          <Link to="/accounts/$account/connections" params={{ account }} search={{ user: device.id }}>
            Connections of this device
          </Link>
        }
      >
        <SessionsTable account={account} sessions={sessions} empty={NO_SESSION} />
      </Section>
      <Section title="Streams that store its messages">
        <DeviceStreams account={account} device={device.id} />
      </Section>
      <Refusals account={account} device={device.id} />
    </>
  );
}

function State({ device }: { device: Device }) {
  const { total, missing } = useConnections(device.account_id, { 'filter[user]': device.id, 'page[size]': 1 });
  if (device.state !== 'active') return <StateMark state="held">{device.state}</StateMark>;
  if (total) return <StateMark state="steady">Connected</StateMark>;
  return total === 0 && missing.length === 0 ? <StateMark state="stale">Offline</StateMark> : null;
}

function Actions({ device }: { device: Device }) {
  const navigate = useNavigate();
  const denied = useDenied('credentials:write');
  // A dialog keeps the device as it was when it opened, so that its ETag detects another person's change.
  const [open, setOpen] = useState<{ dialog: 'topics' | 'password' | 'delete'; device: Device } | null>(null);
  const close = () => setOpen(null);
  const leave = () => void navigate({ to: '/accounts/$account/mqtt', params: { account: device.account_id } });
  return (
    <>
      <CopyTerraform kind="mqtt_device" object={device} what={`device ${device.name}`} />
      <Button look="primary" blocked={denied} onClick={() => setOpen({ dialog: 'topics', device })}>
        Edit topics
      </Button>
      <MoreActions what={device.name} blocked={denied}>
        <Menu.Item data-autofocus onClick={() => setOpen({ dialog: 'password', device })}>
          New password
        </Menu.Item>
        <Menu.Item onClick={() => setOpen({ dialog: 'delete', device })}>Delete device</Menu.Item>
      </MoreActions>
      {open?.dialog === 'topics' ? <EditTopicsDialog device={open.device} onClose={close} /> : null}
      {open?.dialog === 'password' ? <NewPasswordDialog device={open.device} onClose={close} /> : null}
      {open?.dialog === 'delete' ? <DeleteDeviceDialog device={open.device} onClose={close} onDeleted={leave} /> : null}
    </>
  );
}
