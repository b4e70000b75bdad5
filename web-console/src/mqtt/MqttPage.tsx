import { IconPlus } from '@tabler/icons-react';
import { Link, useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { ObjectFindings } from '../frame/ObjectFindings';
import { useConnectInfo } from '../api/queries';
import { useDenied } from '../frame/permissions';
import { count, plural } from '../lib/format';
import { Button } from '../ui/Button';
import { Copyable } from '../ui/Copyable';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { Note } from '../ui/states';
import { PageTabs } from '../ui/Tabs';
import { AddDeviceDialog } from './AddDeviceDialog';
import { useStatus } from './api';
import { DeadLettersTab } from './DeadLettersTab';
import { DevicesTab } from './DevicesTab';
import { QueueTab } from './QueueTab';
import { RetainedTab } from './RetainedTab';
import { SessionsTab } from './SessionsTab';
import './mqtt.css';

const ROUTE = '/accounts/$account/mqtt';
const TABS = {
  Devices: undefined,
  Sessions: 'sessions',
  Retained: 'retained',
  Queue: 'queue',
  'Dead letters': 'dead-letters',
} as const;

export function MqttPage() {
  const { account } = useParams({ from: ROUTE });
  const { tab } = useSearch({ from: `${ROUTE}/` });
  const navigate = useNavigate();
  const url = useConnectInfo(account).data?.mqtt_url;
  const status = useStatus(account).data;
  const denied = useDenied('credentials:write');
  const [adding, setAdding] = useState(false);
  // A discarded dead letter is also counted under the reason for its refusal.
  const lost = status?.dropped
    .filter((row) => row.reason !== 'dead_letter_discarded')
    .reduce((sum, row) => sum + row.count, 0);
  const choose = (value: string | undefined) => {
    const next = Object.values(TABS).find((known) => known === value);
    void navigate({ to: ROUTE, params: { account }, search: next ? { tab: next } : {}, replace: true });
  };
  const add = (
    <Button look="primary" blocked={denied} onClick={() => setAdding(true)}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Add device
    </Button>
  );
  const facts = (
    <>
      {url ? <Copyable text={url} what="MQTT address" /> : null}
      {status ? <span>{count(status.connected_sessions)} connected</span> : null}
      {status?.max_sessions ? (
        <span>
          {count(status.sessions + status.shared_groups)} of {count(status.max_sessions)} sessions and shared groups
        </span>
      ) : null}
      {lost ? (
        <Link to={ROUTE} params={{ account }} search={{ tab: 'queue' }}>
          <StateMark state="watch">{plural(lost, 'message')} dropped or refused</StateMark>
        </Link>
      ) : null}
      {status?.dead_letters ? (
        <Link to={ROUTE} params={{ account }} search={{ tab: 'dead-letters' }}>
          <StateMark state="watch">{plural(status.dead_letters, 'dead letter')}</StateMark>
        </Link>
      ) : null}
    </>
  );
  return (
    <>
      <PageHead tab="MQTT" title="MQTT" facts={facts} actions={add} />
      <ObjectFindings of={{ type: 'account' }} only={({ kind }) => kind.startsWith('mqtt_')} />
      {url === null ? (
        <Note tone="held" title="This service has no address for MQTT">
          Its operator has to turn MQTT on and set penstock.mqtt-urls before a device can connect.
        </Note>
      ) : null}
      <PageTabs
        label="MQTT"
        tabs={TABS}
        chosen={tab}
        counts={{
          Sessions: status && count(status.sessions),
          Retained: status && count(status.retained_messages),
          'Dead letters': status && count(status.dead_letters),
        }}
        onChoose={choose}
      >
        {(name) => {
          if (name === 'Sessions') return <SessionsTab account={account} />;
          if (name === 'Retained') return <RetainedTab account={account} />;
          if (name === 'Dead letters') return <DeadLettersTab account={account} />;
          return name === 'Queue' ? <QueueTab account={account} /> : <DevicesTab account={account} add={add} />;
        }}
      </PageTabs>
      {adding ? <AddDeviceDialog account={account} onClose={() => setAdding(false)} /> : null}
    </>
  );
}
