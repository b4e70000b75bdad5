import { useState } from 'react';
import { useConnectInfo } from '../api/queries';
import { Ago } from '../ui/Ago';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { useRotationChoice } from '../ui/RotationChoice';
import { SecretDialog } from '../ui/SecretDialog';
import { type Device, useChangeTopics, useDeleteDevice, useNewPassword } from './api';
import { missingTopic, readTopics, TopicFields } from './TopicFields';

interface PasswordProps {
  account: string;
  name: string;
  password: string;
  /** The address that the commands use. */
  url?: string | null;
  commands?: readonly string[];
  onDone: () => void;
}

export function PasswordDialog({ account, name, password, url, commands = [], onDone }: PasswordProps) {
  const accountUrl = useConnectInfo(account).data?.mqtt_url;
  return (
    <SecretDialog
      title={
        <>
          Password for <span className="mono break">{name}</span>
        </>
      }
      lead={`Copy it now: it is never shown again.${commands.length ? ' A copied command includes it.' : ''}`}
      what="password"
      secret={password}
      commands={commands}
      onDone={onDone}
    >
      <dl className="pairs">
        <dt>Address</dt>
        <dd className="mono">{url ?? accountUrl ?? '–'}</dd>
        <dt>User name</dt>
        <dd className="mono">{name}</dd>
        <dt>Client ID</dt>
        <dd>Any that no other device of the account uses</dd>
      </dl>
    </SecretDialog>
  );
}

interface Props {
  device: Device;
  onClose: () => void;
}

export function EditTopicsDialog({ device, onClose }: Props) {
  const [texts, setTexts] = useState({ publish: device.publish.join('\n'), subscribe: device.subscribe.join('\n') });
  const change = useChangeTopics(device);
  const saved = () => {
    noteDone(`Topics of ${device.name} saved.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={<span className="break">Topics of {device.name}</span>}
      lead="The device keeps its password and its connection. Subscriptions that are no longer allowed get no more messages."
      act="Save topics"
      blocked={missingTopic(texts)}
      call={change.call}
      onSubmit={() => change.mutate(readTopics(texts), { onSuccess: saved })}
    >
      <TopicFields
        texts={texts}
        sent={change.variables}
        reasons={change.call.error?.fieldReasons ?? {}}
        onChange={(typed) => setTexts({ ...texts, ...typed })}
      />
    </FormDialog>
  );
}

export function NewPasswordDialog({ device, onClose }: Props) {
  const rotation = useRotationChoice(30, 'disconnected');
  const [password, setPassword] = useState<string | null>(null);
  const issue = useNewPassword(device);
  const issued = (text: string) => {
    setPassword(text);
    issue.reset();
  };
  if (password)
    return <PasswordDialog account={device.account_id} name={device.name} password={password} onDone={onClose} />;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={<span className="break">New password for {device.name}</span>}
      lead="The device keeps its topics and its session."
      act="Issue password"
      blocked={rotation.blocked}
      call={issue.call}
      onSubmit={() => issue.mutate(rotation.overlap, { onSuccess: issued })}
    >
      {rotation.fields}
    </FormDialog>
  );
}

export function DeleteDeviceDialog({ device, onClose, onDeleted }: Props & { onDeleted?: () => void }) {
  const remove = useDeleteDevice(device);
  const last = device.last_connected_at;
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Delete device"
      name={device.name}
      impact={[{ what: 'Last connected', figure: last ? <Ago time={last} /> : 'never' }]}
      consequence="Its passwords are revoked and its connections closed, which has no undo. Its session and retained messages stay."
      onConfirm={async () => {
        await remove.mutateAsync();
        noteDone(`Device ${device.name} deleted.`);
        onDeleted?.();
      }}
    />
  );
}
