import { Menu } from '@mantine/core';
import { useState } from 'react';
import { DeviceLink } from '../connections/DeviceLink';
import { useDenied } from '../frame/permissions';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { MoreRows } from '../ui/MoreRows';
import { StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';
import { TerraformDialog } from '../ui/Terraform';
import { type Device, useDevices } from './api';
import { DeleteDeviceDialog, EditTopicsDialog, NewPasswordDialog } from './DeviceDialogs';
import { Filters, useSearchField } from './parts';

const COLUMNS: Column<Device>[] = [
  {
    id: 'name',
    header: 'Device',
    cellClassName: 'mqtt-text',
    cell: ({ id, name, state }) => (
      <>
        <div>
          <DeviceLink id={id} className="resource">
            {name}
          </DeviceLink>
        </div>
        {state === 'active' ? null : <StateMark state="held">{state}</StateMark>}
      </>
    ),
  },
  {
    id: 'publish',
    header: 'May publish to',
    cellClassName: 'mqtt-text',
    cell: (row) => <Filters filters={row.publish} />,
  },
  {
    id: 'subscribe',
    header: 'May subscribe to',
    className: 'from-desk',
    cellClassName: 'mqtt-text',
    cell: (row) => <Filters filters={row.subscribe} />,
  },
  {
    id: 'connected',
    header: 'Last connected',
    className: 'num from-wide',
    cell: (row) => (row.last_connected_at ? <Ago time={row.last_connected_at} /> : 'never'),
  },
  {
    id: 'expires',
    header: 'Password expiry',
    className: 'num from-desk',
    cell: (row) => (row.expires_at ? <Ago time={row.expires_at} /> : '–'),
  },
];

export function DevicesTab({ account, add }: { account: string; add: React.ReactNode }) {
  const { search, field } = useSearchField('Search', 'Device name');
  const devices = useDevices(account, search);
  const denied = useDenied('credentials:write');
  const [open, setOpen] = useState<{ dialog: 'topics' | 'password' | 'terraform' | 'delete'; device: Device } | null>(
    null,
  );
  const close = () => setOpen(null);
  const actions: Column<Device> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (device) => (
      <MoreActions what={device.name} blocked={denied}>
        <Menu.Item data-autofocus onClick={() => setOpen({ dialog: 'topics', device })}>
          Edit topics
        </Menu.Item>
        <Menu.Item onClick={() => setOpen({ dialog: 'password', device })}>New password</Menu.Item>
        <Menu.Item onClick={() => setOpen({ dialog: 'terraform', device })}>Copy as Terraform</Menu.Item>
        <Menu.Item onClick={() => setOpen({ dialog: 'delete', device })}>Delete device</Menu.Item>
      </MoreActions>
    ),
  };
  const empty = search ? (
    <p className="ink2">No device’s name contains this text.</p>
  ) : (
    <Empty title="No device yet">
      <p className="ink2">
        A device connects with MQTT 3.1.1 or 5. Streams and NATS clients get its topic plant/press-7 as the subject
        plant.press-7.
      </p>
      {add}
    </Empty>
  );
  return (
    <>
      {search || devices.data?.length !== 0 ? field : null}
      <Listing query={devices} what="devices" columns={['Device', 'May publish to']} empty={empty}>
        {(rows) => (
          <>
            <DataTable caption="Devices" columns={[...COLUMNS, actions]} rows={rows} rowId={(row) => row.id} />
            <MoreRows pages={devices} />
          </>
        )}
      </Listing>
      {open?.dialog === 'topics' ? <EditTopicsDialog device={open.device} onClose={close} /> : null}
      {open?.dialog === 'password' ? <NewPasswordDialog device={open.device} onClose={close} /> : null}
      {open?.dialog === 'delete' ? <DeleteDeviceDialog device={open.device} onClose={close} /> : null}
      {open?.dialog === 'terraform' ? (
        <TerraformDialog
          kind="mqtt_device"
          object={open.device}
          what={`device ${open.device.name}`}
          opened
          onClose={close}
        />
      ) : null}
    </>
  );
}
