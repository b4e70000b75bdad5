import { useConnectInfo } from '../api/queries';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { SecretDialog } from '../ui/SecretDialog';
import type { Issued } from './CreateDialog';
import { fileStem } from '../lib/shell';

interface Props {
  issued: Issued;
  password: string;
  account: string;
  onDone: () => void;
}

export function PasswordDialog({ issued: { user, issuance }, password, account, onDone }: Props) {
  const { zone } = usePrefs();
  const url = useConnectInfo(account).data?.client_urls[0];
  // The broker ignores the user name, and this form of it needs no escaping in a URL.
  const name = fileStem(user.name);
  return (
    <SecretDialog
      title={
        <>
          Password for <span className="mono break">{user.name}</span> is ready
        </>
      }
      what="password"
      secret={password}
      commands={url ? [url.replace('://', `://${name}:${password}@`)] : []}
      onDone={onDone}
    >
      <dl className="pairs">
        <dt>Address</dt>
        <dd className="mono break">{url ?? '–'}</dd>
        <dt>User name</dt>
        <dd className="mono break">{name}</dd>
        <dt>Token</dt>
        <dd>The password, without a user name</dd>
        <dt>Group</dt>
        <dd className="mono">{user.signing_key_group_name}</dd>
        <dt>Expires</dt>
        <dd>{issuance.expires_at ? dateTime(issuance.expires_at, zone) : 'never'}</dd>
      </dl>
      <p className="small ink2">
        The JavaScript and Rust clients ignore a password in the URL. Give it to them as a token.
      </p>
    </SecretDialog>
  );
}
