import { useState } from 'react';
import { useLimits } from '../billing/api';
import { api } from '../api/client';
import { useOrganization } from '../api/organization';
import { useRefresh, useTree } from '../api/queries';
import { usePrincipal } from '../api/resources';
import { denied } from '../frame/permissions';
import { ExportFirst } from '../settings/ExportOffer';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { Section } from '../ui/Page';

export function CloseOrganisation({ org }: { org: string }) {
  const organization = useOrganization(org).data;
  const accounts = useTree().data?.filter((entry) => entry.org.id === org) ?? [];
  const billed = Boolean(useLimits(org).data?.plan);
  const blocked = denied(usePrincipal().data, org, '', 'organization:write');
  const refresh = useRefresh();
  const [opened, setOpened] = useState(false);
  if (!organization || organization.state === 'closed') return null;
  const { name } = organization;
  return (
    <Section title="Danger zone">
      <div className="line wrap">
        <p className="grow ink2" style={{ minWidth: 260 }}>
          Closing the organisation deletes all its accounts with their data{billed ? ' and ends its plan' : ''}.
        </p>
        <Button look="danger" blocked={blocked} onClick={() => setOpened(true)}>
          Close organisation
        </Button>
      </div>
      <DangerDialog
        opened={opened}
        onClose={() => setOpened(false)}
        act="Close organisation"
        name={name}
        impact={accounts.map(({ project, account }) => ({
          what: `Account ${project.name}/${account.name}`,
          figure: account.deletion_protection ? 'protected' : 'will be deleted',
        }))}
        consequence={
          <div className="stack">
            <p>
              Every client is disconnected. Streams, buckets, snapshots and credentials are deleted. There is no undo.
              Every member gets a mail.
            </p>
            {billed ? (
              <p>
                Open invoices stay due, and this month’s fee is not refunded. Usage that is not billed yet comes on a
                last invoice three days after the month ends. You can still sign in to read and pay invoices.
              </p>
            ) : null}
          </div>
        }
        onConfirm={async () => {
          await api.POST('/v1/orgs/{org}/actions/close', { params: { path: { org } }, body: { name } });
          await refresh('organization', 'tree', 'limits', 'billing');
        }}
      >
        <ExportFirst
          accounts={accounts.map(({ project, account }) => ({
            value: account.id,
            label: `${project.name}/${account.name}`,
          }))}
        />
      </DangerDialog>
    </Section>
  );
}
