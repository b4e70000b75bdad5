import { useState } from 'react';
import { asApiError } from '../api/error';
import type { Account, Project } from '../api/types';
import { Button } from '../ui/Button';
import { Code } from '../ui/Code';
import { CopyButton } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { accountAsTerraform } from './account-terraform';

/** The whole account as one configuration with its imports. */
export function WholeAccount({ account, project }: { account: Account; project: Project }) {
  const [text, setText] = useState<string | null>(null);
  const [busy, setBusy] = useState(false);
  const [error, setError] = useState<unknown>(null);
  const open = async () => {
    setBusy(true);
    setError(null);
    try {
      setText(await accountAsTerraform(account, project));
    } catch (failure) {
      setError(failure);
      setText('');
    } finally {
      setBusy(false);
    }
  };
  return (
    <>
      <Button className="copy-as" blocked={busy ? 'The account is being read.' : null} onClick={() => void open()}>
        {busy ? 'Reading the account' : 'All of it as Terraform'}
      </Button>
      {text !== null ? (
        <Dialog
          opened
          onClose={() => setText(null)}
          title={
            <>
              Terraform for all of <span className="mono">{account.name}</span>
            </>
          }
          lead="The project, the account and everything configured in it, with import blocks. Credentials, other secrets and stored data are left out."
          foot={
            text ? (
              <CopyButton text={text} what="Terraform">
                Copy
              </CopyButton>
            ) : null
          }
        >
          {error ? <ErrorLine error={asApiError(error)} /> : <Code text={text} language="hcl" label={`Terraform for ${account.name}`} />}
        </Dialog>
      ) : null}
    </>
  );
}
