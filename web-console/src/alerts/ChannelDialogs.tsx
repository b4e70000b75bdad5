import { useState } from 'react';
import { useHere } from '../frame/here';
import { slugProblem } from '../lib/roles';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, PlainField } from '../ui/FormFields';
import { SecretDialog } from '../ui/SecretDialog';
import { type Channel, useChannelAction, useConfirmChannel, useDeleteChannel, useSaveChannel } from './api';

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
  const before = channel?.email ?? channel?.url ?? '';
  const [address, setAddress] = useState(before);
  const [enabled, setEnabled] = useState(channel?.enabled ?? true);
  const byMail = type === 'email';
  const field = byMail ? 'email' : 'url';
  const reasons = save.call.error?.fieldReasons ?? {};
  const act = channel ? 'Change channel' : 'Add channel';
  const done = (saved: Channel) => {
    noteDone(`Channel ${name} ${channel ? 'changed' : 'added'}.`);
    if (saved.secret) onNext({ step: 'secret', channel: saved });
    // The first answer was lost, and the secret with it.
    else if (!channel && !byMail) onNext({ step: 'rotate', channel: saved });
    else onNext(saved.confirmed || address === before ? null : { step: 'confirm', channel: saved });
  };
  return (
    <FormDialog
      opened
      onClose={() => onNext(null)}
      title={act}
      lead={`Rules of every account in ${org.name} can send to it.`}
      act={act}
      blocked={slugProblem(name) ?? (address ? null : 'Give the address.')}
      call={save.call}
      onSubmit={() =>
        save.mutate({ name, type, enabled, ...(address === before ? {} : { [field]: address }) }, { onSuccess: done })
      }
    >
      <PlainField
        label="Name"
        mono
        placeholder="on-call"
        autoFocus
        value={name}
        onChange={setName}
        error={(name ? slugProblem(name) : null) ?? reasons.name}
      />
      {channel ? null : (
        <Choice
          label="Type"
          short
          value={type}
          options={[
            { value: 'email', label: 'E-mail' },
            { value: 'webhook', label: 'Webhook' },
          ]}
          onChange={setType}
        />
      )}
      <PlainField
        label={byMail ? 'E-mail address' : 'URL'}
        mono
        placeholder={byMail ? 'oncall@example.com' : 'https://example.com/alerts'}
        help={
          byMail
            ? 'An address that belongs to no member gets a code to confirm it.'
            : 'On a public address, with https. Redirects are not followed.'
        }
        value={address}
        onChange={setAddress}
        error={reasons[field]}
      />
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
      impact={[{ what: 'Address', figure: <span className="break wrap-words">{channel.email ?? channel.url}</span> }]}
      consequence="Its log and its unsent notices go with it. A channel that a rule uses cannot be deleted."
      onConfirm={async () => {
        await remove.mutateAsync();
        noteDone(`Channel ${channel.name} deleted.`);
      }}
    />
  );
}
