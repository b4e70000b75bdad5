import { Menu } from '@mantine/core';
import { Link, useNavigate, useParams } from '@tanstack/react-router';
import { useState } from 'react';
import { ObjectFindings } from '../frame/ObjectFindings';
import { useRefresh } from '../api/queries';
import { useWrite } from '../api/use-write';
import { GuardedLink } from '../frame/GuardedLink';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { Note } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import {
  actOn,
  CHANGES,
  type Connector,
  deleteConnector,
  skipPosition,
  testConnector,
  useChangeDenied,
  useConnector,
  useLiveStream,
} from './api';
import { ConnectorCharts } from './ConnectorCharts';
import { Progress, Settings } from './ConnectorFacts';
import { ConnectorState, TestNote } from './parts';
import { CAUSES, STATES, TYPES } from './words';

export function ConnectorPage() {
  const { account, connector } = useParams({ from: '/accounts/$account/connectors/$connector' });
  return (
    <Listing query={useConnector(account, connector)} what="the connector" page>
      {(found) => <Detail key={found.id} connector={found} />}
    </Listing>
  );
}

function Detail({ connector }: { connector: Connector }) {
  const { account_id: account, name, paused, status } = connector;
  const stream = useLiveStream(connector);
  const denied = useChangeDenied(connector.type);
  const [dialog, setDialog] = useState<'reset' | 'delete' | null>(null);
  const [skipping, setSkipping] = useState<Blocked | null>(null);
  const { blocked_at: position, reason, cause } = status;
  const test = useWrite({ changes: [], send: () => testConnector(connector) });
  const toggle = useWrite({ changes: CHANGES, send: () => actOn(connector, paused ? 'resume' : 'pause') });
  const error = toggle.call.error ?? test.call.error;
  return (
    <>
      <PageHead
        tab={name}
        title={<span className="break">{name}</span>}
        facts={
          <>
            <ConnectorState connector={connector} />
            <span>{TYPES[connector.type]}</span>
            <span>
              Stream{' '}
              <Link className="mono break" to="/accounts/$account/streams/$stream" params={{ account, stream }}>
                {stream}
              </Link>
            </span>
          </>
        }
        actions={
          <>
            <CopyTerraform kind="connector" object={connector} what={`connector ${name}`} />
            <Button
              blocked={denied ?? (test.isPending ? 'The test is under way.' : null)}
              onClick={() => test.mutate()}
            >
              Test connection
            </Button>
            <Button look={paused ? 'primary' : 'plain'} blocked={denied} onClick={() => toggle.mutate()}>
              {paused ? 'Resume' : 'Pause'}
            </Button>
            <GuardedLink
              needs="connectors:write"
              to="/accounts/$account/connectors/$connector/edit"
              params={{ account, connector: connector.id }}
            >
              Edit
            </GuardedLink>
            <MoreActions what="reset, delete" blocked={denied}>
              <Menu.Item data-autofocus onClick={() => setDialog('reset')}>
                Reset connector
              </Menu.Item>
              <Menu.Item onClick={() => setDialog('delete')}>Delete connector</Menu.Item>
            </MoreActions>
          </>
        }
      />
      <ObjectFindings of={{ id: connector.id }} only={({ kind }) => kind !== 'connector_stalled' || !reason} />
      {error ? (
        <div className="section first">
          <ErrorLine error={error} />
        </div>
      ) : null}
      <TestNote busy={test.isPending} result={test.data} />
      {status.reason ? (
        <Note
          tone={status.state === 'stalled' ? 'fault' : status.state === 'retrying' ? 'watch' : 'held'}
          mark={STATES[status.state].state}
          title={status.cause ? CAUSES[status.cause] : `The connector is ${status.state}`}
          actions={
            position ? (
              <Button size="compact" blocked={denied} onClick={() => setSkipping({ position, reason, cause })}>
                Skip
              </Button>
            ) : cause === 'position_lost' ? (
              <Button size="compact" blocked={denied} onClick={() => setDialog('reset')}>
                Reset
              </Button>
            ) : null
          }
        >
          <span className="break">{status.reason}</span>
        </Note>
      ) : null}
      <Section
        title="Throughput and lag"
        first
        end={
          <Link to="/accounts/$account/map" params={{ account }} search={{ focus: stream }}>
            Show on the map
          </Link>
        }
      >
        <ConnectorCharts connector={{ ...connector, stream }} />
      </Section>
      <div className="columns">
        <Section title="Settings">
          <Settings connector={connector} />
        </Section>
        <Section title="Progress">
          <Progress connector={{ ...connector, stream }} />
        </Section>
      </div>
      {dialog ? <Confirm connector={connector} action={dialog} onClose={() => setDialog(null)} /> : null}
      {skipping ? <ConfirmSkip connector={connector} blocked={skipping} onClose={() => setSkipping(null)} /> : null}
    </>
  );
}

/** What held up the connector when the dialog opened. The status can change while it is open. */
type Blocked = Pick<Connector['status'], 'reason' | 'cause'> & { position: string };

function ConfirmSkip({ connector, blocked, onClose }: { connector: Connector; blocked: Blocked; onClose: () => void }) {
  const refresh = useRefresh();
  const message = blocked.cause === 'message' || connector.type === 'webhook_out';
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={message ? 'Skip message' : 'Skip lost records'}
      title={message ? 'Skip a message of' : 'Skip the lost records of'}
      name={connector.name}
      impact={[{ what: 'Messages copied', figure: count(connector.status.copied) }]}
      consequence={`${blocked.reason} ${message ? 'The connector continues without copying this message. ' : ''}There is no undo.`}
      onConfirm={async () => {
        await skipPosition(connector, blocked.position);
        noteDone('Skipped.');
        await refresh(...CHANGES);
      }}
    />
  );
}

function resetWords({ type, start }: Connector): string {
  if (type === 'rabbitmq_in')
    return 'Its counts return to zero, and it continues with the messages in the queue. A RabbitMQ stream is copied again from its oldest message.';
  return start === 'all'
    ? 'It starts again with the oldest message, so messages that were already copied are copied again.'
    : 'It continues with new messages. Those not yet copied are skipped.';
}

function Confirm({
  connector,
  action,
  onClose,
}: {
  connector: Connector;
  action: 'reset' | 'delete';
  onClose: () => void;
}) {
  const navigate = useNavigate();
  const refresh = useRefresh();
  const { lag, copied } = connector.status;
  const reset = action === 'reset';
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={reset ? 'Reset connector' : 'Delete connector'}
      name={connector.name}
      impact={[
        { what: 'Messages copied', figure: count(copied) },
        { what: 'Not yet copied', figure: lag === null ? 'unknown' : count(lag) },
      ]}
      consequence={`${reset ? resetWords(connector) : 'Its position and secrets are deleted. Copied messages stay.'} There is no undo.`}
      onConfirm={async () => {
        if (reset) {
          await actOn(connector, 'reset');
        } else {
          await deleteConnector(connector);
          await navigate({ to: '/accounts/$account/connectors', params: { account: connector.account_id } });
        }
        noteDone(reset ? 'Connector reset.' : 'Connector deleted.');
        await refresh(...CHANGES);
      }}
    />
  );
}
