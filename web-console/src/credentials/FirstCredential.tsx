import { IconPlus } from '@tabler/icons-react';
import { api, body } from '../api/client';
import { useWrite } from '../api/use-write';
import { useDenied } from '../frame/permissions';
import { Button, ButtonLink } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import type { Issued } from './CreateDialog';

const NAME = 'first-app';

interface Props {
  account: string;
  onIssued: (issued: Issued) => void;
}

/** Issues a credential with the defaults in one click. */
export function FirstCredential({ account, onIssued }: Props): React.ReactElement {
  const denied = useDenied('credentials:write');
  const create = useWrite({
    changes: ['users', 'issuances', 'onboarding'],
    // The secret goes straight to its dialog: the checklist may remove this component first, and no cache may keep it.
    send: async (name: string, header) =>
      onIssued(
        body(
          await api.POST('/v1/accounts/{account}/credentials', {
            params: { path: { account }, header },
            body: { name },
          }),
        ),
      ),
  });
  return (
    <>
      <div className="line wrap">
        <Button
          look="primary"
          blocked={denied ?? (create.isPending ? 'The credential is being issued.' : null)}
          onClick={() => create.mutate(NAME)}
        >
          <IconPlus size={15} stroke={1.8} aria-hidden="true" />
          Create credential
        </Button>
        <ButtonLink to="/accounts/$account/credentials" params={{ account }} search={{ create: true }}>
          Choose name and key
        </ButtonLink>
      </div>
      {create.call.error ? <ErrorLine error={create.call.error} /> : null}
    </>
  );
}
