import { Menu } from '@mantine/core';
import { Link, useNavigate } from '@tanstack/react-router';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { ErrorLine } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { MoreRows } from '../ui/MoreRows';
import { Section } from '../ui/Page';
import { type State, StateMark } from '../ui/StateMark';
import { Empty } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import { type Channel, type Delivery, type useChannels, useDeliveries, useTestChannel } from './api';
import { channelWords } from './channel-types';
import type { ChannelStep } from './ChannelDialogs';

interface Props {
  account: string;
  channels: ReturnType<typeof useChannels>;
  /** The channel whose log is shown. */
  picked: string | undefined;
  blocked: string | null;
  onStep: (step: ChannelStep) => void;
}

function ChannelState({ channel }: { channel: Channel }) {
  if (!channel.enabled) return <StateMark state="held">Off</StateMark>;
  return channel.confirmed ? (
    <StateMark state="steady">On</StateMark>
  ) : (
    <StateMark state="watch">Not confirmed</StateMark>
  );
}

export function ChannelsTab({ account, channels, picked, blocked, onStep }: Props) {
  const navigate = useNavigate();
  const test = useTestChannel();
  const logOf = (channel: Channel) =>
    ({
      to: '/accounts/$account/alerts',
      params: { account },
      search: { tab: 'channels', channel: channel.id },
      replace: true,
    }) as const;
  const shown = channels.data?.find(({ id }) => id === picked);
  const columns: Column<Channel>[] = [
    {
      id: 'name',
      header: 'Channel',
      cell: (channel) => (
        <>
          <Link className="resource break" {...logOf(channel)}>
            {channel.name}
          </Link>
          <div className="small ink2 break wrap-words">{channelWords(channel)}</div>
          <div className="only-phone small">
            <ChannelState channel={channel} />
          </div>
        </>
      ),
    },
    { id: 'state', header: 'State', className: 'from-desk', cell: (channel) => <ChannelState channel={channel} /> },
    {
      id: 'copy',
      header: 'Copy as',
      hiddenHeader: true,
      className: 'num from-desk',
      cell: (channel) => (
        <CopyTerraform kind="notification_channel" object={channel} what={`channel ${channel.name}`} size="compact" />
      ),
    },
    {
      id: 'actions',
      header: 'Actions',
      hiddenHeader: true,
      className: 'num',
      cell: (channel) => (
        <span className="line" style={{ justifyContent: 'flex-end' }}>
          {channel.confirmed ? (
            <Button
              size="compact"
              blocked={blocked ?? (channel.enabled ? null : 'The channel is switched off.')}
              onClick={() => test.mutate(channel, { onSuccess: () => void navigate(logOf(channel)) })}
            >
              Send test
            </Button>
          ) : (
            <Button size="compact" blocked={blocked} onClick={() => onStep({ step: 'confirm', channel })}>
              Enter code
            </Button>
          )}
          <MoreActions what={`change or delete ${channel.name}`} blocked={blocked}>
            <Menu.Item className="menu-item" data-autofocus onClick={() => onStep({ step: 'edit', channel })}>
              Change channel
            </Menu.Item>
            {channel.type === 'webhook' ? (
              <Menu.Item className="menu-item" onClick={() => onStep({ step: 'rotate', channel })}>
                Replace secret
              </Menu.Item>
            ) : null}
            <Menu.Item className="menu-item danger" onClick={() => onStep({ step: 'delete', channel })}>
              Delete channel
            </Menu.Item>
          </MoreActions>
        </span>
      ),
    },
  ];
  return (
    <>
      {test.call.error ? <ErrorLine error={test.call.error} /> : null}
      <Listing
        query={channels}
        what="channels"
        columns={['Channel', 'State']}
        empty={
          <Empty title="No channel yet" drawing={false}>
            <p className="ink2">
              A channel sends to an e-mail address, Slack, PagerDuty or a signed webhook. The organisation’s accounts
              share them.
            </p>
          </Empty>
        }
      >
        {(rows) => (
          <DataTable
            caption="Notification channels"
            columns={columns}
            rows={rows}
            rowId={({ id }) => id}
            picked={picked}
            onOpen={(channel) => void navigate(logOf(channel))}
          />
        )}
      </Listing>
      {shown ? <DeliveryLog channel={shown} /> : null}
    </>
  );
}

const RESULTS: Record<Delivery['state'], { state: State; word: string }> = {
  pending: { state: 'work', word: 'Sending' },
  delivered: { state: 'steady', word: 'Delivered' },
  failed: { state: 'fault', word: 'Failed' },
  dropped: { state: 'held', word: 'Not sent' },
};

const DELIVERY_COLUMNS: Column<Delivery>[] = [
  { id: 'subject', header: 'Notice', cell: (row) => <span className="wrap-words break">{row.subject}</span> },
  {
    id: 'result',
    header: 'Result',
    cell: (row) => (
      <>
        <StateMark state={RESULTS[row.state].state}>{RESULTS[row.state].word}</StateMark>
        {row.error ? (
          <div className="small ink2 wrap-words">
            {row.error}
            {row.next_attempt_at ? (
              <>
                ; next attempt <Ago time={row.next_attempt_at} />
              </>
            ) : null}
          </div>
        ) : null}
      </>
    ),
  },
  { id: 'attempts', header: 'Attempts', className: 'num from-desk', cell: (row) => count(row.attempts) },
  { id: 'time', header: 'Queued', className: 'num from-desk', cell: (row) => <Ago time={row.created_at} /> },
];

function DeliveryLog({ channel }: { channel: Channel }) {
  const deliveries = useDeliveries(channel);
  return (
    <Section title={`Deliveries to ${channel.name}`}>
      <Listing
        query={deliveries}
        what="deliveries"
        columns={['Notice', 'Result']}
        empty={<p className="ink2">Nothing has been sent to it.</p>}
      >
        {(rows) => (
          <>
            <DataTable
              caption="Deliveries, newest first"
              columns={DELIVERY_COLUMNS}
              rows={rows}
              rowId={({ id }) => id}
            />
            <MoreRows pages={deliveries} />
          </>
        )}
      </Listing>
    </Section>
  );
}
