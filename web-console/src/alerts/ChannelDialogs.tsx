import { useState } from 'react';
import { useHere } from '../frame/here';
import { bareAddress } from '../lib/typed/address';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, PlainField } from '../ui/FormFields';
import { SecretDialog } from '../ui/SecretDialog';
import { type Channel, useChannelAction, useConfirmChannel, useDeleteChannel, useSaveChannel } from './api';
import { CHANNEL_TYPES, type ChannelField, channelWords } from './channel-types';

/** Which dialog is open. One leads to the next: a new webhook to its secret, a new address to its code. */
export type ChannelStep =
  { step: 'edit'; channel: Channel | null } | { step: 'confirm' | 'rotate' | 'secret' | 'delete'; channel: Channel };

interface Props<C = Channel> {
  channel: C;
  onNext: (next: ChannelStep | null) => void;
}

export function ChannelDialogs({ open, onNext }: { open: ChannelStep; onNext: Props['onNext'] }) {
  switch (open.step) {
    case 'edit':
      return <EditChannel channel={open.channel} onNext={onNext} />;
    case 'confirm':
      return <ConfirmAddress channel={open.channel} onNext={onNext} />;
    case 'rotate':
      return <ReplaceSecret channel={open.channel} onNext={onNext} />;
    case 'delete':
      return <DeleteChannel channel={open.channel} onNext={onNext} />;
    case 'secret':
      return (
        <SecretDialog
          title={
            <>
              Signing secret of <span className="mono break">{open.channel.name}</span>
            </>
          }
          what="secret"
          lead="Copy it now; it is never shown again. The receiver verifies requests with it and any Standard Webhooks library."
          secret={open.channel.secret ?? ''}
          commands={[]}
          onDone={() => onNext(null)}
        />
      );
  }
}

function EditChannel({ channel, onNext }: Props<Channel | null>) {
  const { org } = useHere();
  const save = useSaveChannel(org.id, channel);
  const [name, setName] = useState(channel?.name ?? '');
  const [type, setType] = useState(channel?.type ?? 'email');
  const before = { email: channel?.email ?? '', url: channel?.url ?? '', slack_url: '', routing_key: '' };
  const [typed, setTyped] = useState(before);
  const [enabled, setEnabled] = useState(channel?.enabled ?? true);
  const { fields } = CHANNEL_TYPES[type];
  const isKept = (field: ChannelField) => field.secret && channel && typed.url === before.url;
  const empty = fields.find((field) => !typed[field.name] && !isKept(field));
  const changes = Object.fromEntries(
    fields
      .filter((field) => typed[field.name] !== before[field.name])
      .map((field) => [field.name, field.name === 'email' ? bareAddress(typed.email) : typed[field.name]]),
  );
  const reasons = save.call.error?.fieldReasons ?? {};
  const act = channel ? 'Change channel' : 'Add channel';
  const done = (saved: Channel) => {
    noteDone(`Channel ${name} ${channel ? 'changed' : 'added'}.`);
    if (saved.secret) onNext({ step: 'secret', channel: saved });
    // The first answer was lost, and the secret with it.
    else if (!channel && type === 'webhook') onNext({ step: 'rotate', channel: saved });
    else onNext(saved.confirmed || typed.email === before.email ? null : { step: 'confirm', channel: saved });
  };
  return (
    <FormDialog
      opened
      onClose={() => onNext(null)}
      title={act}
      lead={`Rules of every account in ${org.name} can send to it.`}
      act={act}
      blocked={!name.trim() ? 'A name is needed.' : empty ? `${empty.label} is missing.` : null}
      call={save.call}
      onSubmit={() => save.mutate({ name, type, enabled, ...changes }, { onSuccess: done })}
    >
      <PlainField label="Name" placeholder="On call" autoFocus value={name} onChange={setName} error={reasons.name} />
      {channel ? null : (
        <Choice
          label="Type"
          short
          value={type}
          options={Object.entries(CHANNEL_TYPES).map(([value, { label }]) => ({
            value: value as Channel['type'],
            label,
          }))}
          onChange={setType}
        />
      )}
      {fields.map((field) => (
        <PlainField
          key={field.name}
          label={field.label}
          mono
          placeholder={isKept(field) ? 'unchanged' : field.placeholder}
          help={field.help}
          value={typed[field.name]}
          onChange={(text) => setTyped({ ...typed, [field.name]: text })}
          error={reasons[field.name]}
        />
      ))}
      {channel ? (
        <CheckField
          text="Switched on"
          help="While it is off, its notices are dropped."
          checked={enabled}
          onChange={setEnabled}
        />
      ) : null}
    </FormDialog>
  );
}

function ConfirmAddress({ channel, onNext }: Props) {
  const confirm = useConfirmChannel(channel);
  const resend = useChannelAction(channel, 'send-code');
  const [code, setCode] = useState('');
  const done = () => {
    noteDone('Address confirmed.');
    onNext(null);
  };
  return (
    <FormDialog
      opened
      onClose={() => onNext(null)}
      title="Confirm address"
      lead={`Enter the code that was mailed to ${channel.email ?? ''}. Until then it gets no alerts.`}
      act="Confirm address"
      back="Later"
      blocked={code ? null : 'Enter the code.'}
      call={confirm.call}
      onSubmit={() => confirm.mutate(code, { onSuccess: done })}
    >
      <PlainField label="Code" mono autoFocus value={code} onChange={setCode} />
      <div>
        <Button
          size="compact"
          blocked={resend.isPending ? 'It is being sent.' : null}
          onClick={() => resend.mutate(undefined, { onSuccess: () => noteDone('A new code is on its way.') })}
        >
          Send a new code
        </Button>
      </div>
      {resend.call.error ? <ErrorLine error={resend.call.error} /> : null}
    </FormDialog>
  );
}

function ReplaceSecret({ channel, onNext }: Props) {
  const rotate = useChannelAction(channel, 'rotate');
  return (
    <FormDialog
      opened
      danger
      onClose={() => onNext(null)}
      title="Replace secret"
      act="Replace secret"
      call={rotate.call}
      onSubmit={() =>
        rotate.mutate(undefined, {
          onSuccess: (saved) => onNext({ step: saved.secret ? 'secret' : 'rotate', channel: saved }),
        })
      }
    >
      <p>
        A secret is shown only once. From now on, requests to {channel.name} are signed with a new one; notices that the
        receiver refuses meanwhile are tried again.
      </p>
    </FormDialog>
  );
}

function DeleteChannel({ channel, onNext }: Props) {
  const remove = useDeleteChannel(channel);
  return (
    <DangerDialog
      opened
      onClose={() => onNext(null)}
      act="Delete channel"
      name={channel.name}
      impact={[{ what: 'Address', figure: <span className="break wrap-words">{channelWords(channel)}</span> }]}
      consequence="Its log and its unsent notices go with it. A channel that a rule uses cannot be deleted."
      onConfirm={async () => {
        await remove.mutateAsync();
        noteDone(`Channel ${channel.name} deleted.`);
      }}
    />
  );
}
