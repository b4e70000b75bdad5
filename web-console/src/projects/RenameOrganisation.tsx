import { useState } from 'react';
import { api } from '../api/client';
import { useOrganization } from '../api/organization';
import { useRefresh } from '../api/queries';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';

export function RenameOrganisation({ org, blocked }: { org: string; blocked: string | null }) {
  const organization = useOrganization(org).data;
  const refresh = useRefresh();
  const call = useCall();
  const [typed, setTyped] = useState<string | null>(null);
  if (!organization) return null;
  const name = typed?.trim();
  const close = () => {
    setTyped(null);
    call.clear();
  };
  const rename = async () => {
    await api.PATCH('/v1/orgs/{org}', { params: { path: { org } }, body: { name } });
    await refresh('organization', 'tree', 'me');
    noteDone('Organisation renamed.');
    close();
  };
  return (
    <>
      <Button blocked={blocked} onClick={() => setTyped(organization.name)}>
        Rename organisation
      </Button>
      {typed === null ? null : (
        <FormDialog
          opened
          onClose={close}
          title="Rename organisation"
          lead="Links, credentials and the legal name on invoices stay the same."
          act="Save name"
          blocked={name ? null : 'A name is needed.'}
          call={call}
          onSubmit={() => call.run(rename)}
        >
          <PlainField label="Name" autoFocus value={typed} onChange={setTyped} error={call.error?.fieldReasons.name} />
        </FormDialog>
      )}
    </>
  );
}
