import { FormDialog } from '../ui/FormDialog';
import { noteDone } from '../ui/done-notes';
import { ShortKey } from '../ui/ShortKey';
import { type Connection, useRevokeKey } from './api';

interface Props {
  account: string;
  connection: Connection;
  onClose: () => void;
  onDone: () => void;
}

/** Revokes a user that the tenant signed, which has no issued credential. */
export function RevokeKeyDialog({ account, connection: { login, credential }, onClose, onDone }: Props) {
  const revoke = useRevokeKey(account);
  const done = () => {
    noteDone('Key revoked.');
    onDone();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title="Revoke key"
      lead={
        login === 'callout'
          ? 'This ends the session. The user gets a new key at each login, so only your callout service can keep it out.'
          : 'Clients with this key are disconnected, and its JWTs are refused. To keep the user out, also stop signing new JWTs for it.'
      }
      act="Revoke key"
      call={revoke.call}
      onSubmit={() => revoke.mutate(credential.public_key, { onSuccess: done })}
    >
      <dl className="pairs">
        <dt>User</dt>
        <dd className="mono">{credential.user_name || 'unnamed'}</dd>
        <dt>Public key</dt>
        <dd>
          <ShortKey text={credential.public_key} what="public key" />
        </dd>
      </dl>
    </FormDialog>
  );
}
