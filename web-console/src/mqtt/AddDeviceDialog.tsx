import { useState } from 'react';
import { useHere } from '../frame/here';
import { FormDialog } from '../ui/FormDialog';
import { LinesField, PlainField } from '../ui/FormFields';
import { useCreateDevice } from './api';
import { PasswordDialog } from './DeviceDialogs';
import { filterHint, readFilters } from './topics';

const LISTS = [
  { key: 'publish', label: 'May publish to', root: 'devices' },
  { key: 'subscribe', label: 'May subscribe to', root: 'commands' },
] as const;

/** Adds a device and shows its password. The topics follow the name until they are edited. */
export function AddDeviceDialog({ account, onClose }: { account: string; onClose: () => void }) {
  const [name, setName] = useState('');
  const [typed, setTyped] = useState<{ publish?: string; subscribe?: string }>({});
  const [made, setMade] = useState<{ password: string; commands: string[] } | null>(null);
  const bearerAllowed = useHere().account.limits.bearer_tokens_allowed;
  const create = useCreateDevice(account);
  if (made) return <PasswordDialog account={account} name={name} {...made} onDone={onClose} />;

  const textOf = ({ key, root }: (typeof LISTS)[number]) => typed[key] ?? (name ? `${root}/${name}/#` : '');
  const filters = { publish: readFilters(textOf(LISTS[0])), subscribe: readFilters(textOf(LISTS[1])) };
  const noTopic = filters.publish.length + filters.subscribe.length === 0 ? 'Give at least one topic.' : null;
  const reasons = create.call.error?.fieldReasons ?? {};
  const errorOf = (key: keyof typeof filters) =>
    reasons[key] ??
    create.variables?.[key]
      ?.map((filter, i) => reasons[`${key}[${i}]`] && `${filter}: ${reasons[`${key}[${i}]`]}`)
      .find(Boolean);
  const submit = () =>
    create.mutate(
      { name, ...filters },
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
      blocked={name ? noTopic : 'Give the device a name.'}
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
      {LISTS.map((list) => (
        <LinesField
          key={list.key}
          label={list.label}
          value={textOf(list)}
          onChange={(text) => setTyped({ ...typed, [list.key]: text })}
          help={
            filterHint(filters[list.key]) ??
            'One topic on each line. + stands for one level, and # for the rest. Empty allows nothing.'
          }
          error={errorOf(list.key)}
        />
      ))}
      {bearerAllowed ? null : (
        <p className="small ink2">
          This also allows bearer tokens in the account, which needs an admin. MQTT clients cannot sign with a key.
        </p>
      )}
    </FormDialog>
  );
}
