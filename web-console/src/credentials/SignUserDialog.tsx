import { useMutation } from '@tanstack/react-query';
import { api, body } from '../api/client';
import { asApiError } from '../api/error';
import { useAccount } from '../api/queries';
import type { SigningKeyGroup } from '../api/types';
import { saveFile } from '../lib/save-file';
import { Button } from '../ui/Button';
import { CodeTabs } from '../ui/Code';
import { Copyable } from '../ui/Copyable';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { signSnippets } from './sign-snippets';

/** What a tenant needs to sign users with the key of a group that it holds. */
export function SignUserDialog({ group, onClose }: { group: SigningKeyGroup; onClose: () => void }) {
  const accountKey = useAccount(group.account_id).data?.public_key ?? '';
  const download = useMutation({
    mutationFn: () => api.GET('/v1/accounts/{account}/jwt', { params: { path: { account: group.account_id } } }),
    onSuccess: (answer) => saveFile('account.jwt', new Blob([body(answer).jwt])),
  });
  return (
    <Dialog
      opened
      onClose={onClose}
      title={<span className="break">Sign a user of {group.name}</span>}
      lead="Sign a user JWT with your seed. The client can connect at once, and is listed under Connections."
      foot={
        <>
          <Button onClick={onClose}>Done</Button>
          <Button look="ghost" onClick={() => download.mutate()}>
            Download account.jwt
          </Button>
          <a className="small to-end" href="/help/guide/identities" target="_blank" rel="noreferrer">
            Read the guide
          </a>
        </>
      }
    >
      <dl className="pairs">
        <dt>Signing key</dt>
        <dd>
          <Copyable text={group.public_key ?? ''} what="signing key" />
        </dd>
        <dt>Issuer account</dt>
        <dd>
          <Copyable text={accountKey} what="issuer account" />
        </dd>
        <dt>Permissions</dt>
        <dd>
          {group.unscoped
            ? 'Unscoped: each JWT sets its own.'
            : 'Scoped: those of the group. A JWT that sets permissions or limits is refused.'}
        </dd>
      </dl>
      <CodeTabs label="Sign a user" tabs={signSnippets(accountKey, group.unscoped)} />
      <p className="small ink2">
        To replace the key, create a second group, sign with its key, then delete this group.
      </p>
      {download.error ? <ErrorLine error={asApiError(download.error)} /> : null}
    </Dialog>
  );
}
