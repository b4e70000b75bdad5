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

/** Sends, fetches and acknowledges a job of the queue that "Create job queue" makes by default. */
function curlLines(node: string, password: string): string[] {
  const curl = (path: string) => `curl -sS ${node}/v1/${path} -H 'Authorization: Bearer ${password}'`;
  return [
    `${curl('publish/jobs.acme.resize')} --data-binary photo.jpg`,
    `${curl('fetch/JOBS/worker')} -X POST | tee jobs.json`,
    `jq '{acks: [.messages[] | {receipt}]}' jobs.json | ${curl('acks')} -d @-`,
  ];
}

export function PasswordDialog({ issued: { user, issuance }, password, account, onDone }: Props) {
  const { zone } = usePrefs();
  const addresses = useConnectInfo(account).data;
  const url = addresses?.client_urls[0];
  const node = addresses?.websocket_urls[0]?.replace(/^ws/, 'http');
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
      commands={[
        ...(url ? [url.replace('://', `://${name}:${password}@`)] : []),
        ...(node ? curlLines(node, password) : []),
      ]}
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
      {node ? (
        <p className="small ink2">
          The curl lines send, fetch and acknowledge a job of the job queue JOBS. For another stream, change the subject
          and the names.
        </p>
      ) : null}
    </SecretDialog>
  );
}
