import { useState } from 'react';
import { useHere } from '../frame/here';
import { userNameProblem } from '../lib/names';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { useCreateDevice } from './api';
import { PasswordDialog } from './DeviceDialogs';
import { missingTopic, readTopics, TopicFields, type TopicTexts } from './TopicFields';

/** Adds a device and shows its password. The topics follow the name until they are edited. */
export function AddDeviceDialog({ account, onClose }: { account: string; onClose: () => void }) {
  const [name, setName] = useState('');
  const [typed, setTyped] = useState<Partial<TopicTexts>>({});
  const [made, setMade] = useState<{ password: string; url: string | null; commands: string[] } | null>(null);
  const bearerAllowed = useHere().account.limits.bearer_tokens_allowed;
  const create = useCreateDevice(account);
  if (made) return <PasswordDialog account={account} name={name} {...made} onDone={onClose} />;

  const under = (root: string) => (name ? `${root}/${name}/#` : '');
  const texts = { publish: under('devices'), subscribe: under('commands'), ...typed };
  const reasons = create.call.error?.fieldReasons ?? {};
  const submit = () =>
    create.mutate(
      { name, ...readTopics(texts) },
      {
        onSuccess: (result) => {
          setMade(result);
          create.reset();
        },
      },
    );
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Add device"
      lead="You get a password that lasts a year and works only over MQTT, for these topics."
      act="Add device"
      blocked={name ? (userNameProblem(name) ?? missingTopic(texts)) : 'Give the device a name.'}
      call={create.call}
      onSubmit={submit}
    >
      <PlainField
        label="Name"
        mono
        autoFocus
        placeholder="press-7"
        value={name}
        onChange={setName}
        error={reasons.name}
      />
      <TopicFields
        texts={texts}
        sent={create.variables}
        reasons={reasons}
        onChange={(change) => setTyped({ ...typed, ...change })}
      />
      {bearerAllowed ? null : (
        <p className="small ink2">
          This also allows bearer tokens in the account, which needs an admin. MQTT clients cannot sign with a key.
        </p>
      )}
    </FormDialog>
  );
}
