import { useState } from 'react';
import { type AuthCallout, useCallout } from '../api/callout';
import { api } from '../api/client';
import { useWrite } from '../api/use-write';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { CopyTerraform } from '../ui/Terraform';
import { CalloutDetail } from './CalloutDetail';
import { CalloutDialog } from './CalloutDialog';
import { Prerequisites } from './Prerequisites';

export function CalloutPage() {
  const { account } = useHere();
  const query = useCallout(account.id);
  const denied = useDenied('signing_keys:write');
  // The form keeps the version that it opened with, so that it cannot overwrite a later change.
  const [editing, setEditing] = useState<AuthCallout | 'new' | null>(null);
  const [ending, setEnding] = useState<AuthCallout | null>(null);
  const callout = query.data;
  const actions = callout ? (
    <>
      <CopyTerraform kind="auth_callout" object={callout} what="auth callout" />
      <Button blocked={denied} onClick={() => setEditing(callout)}>
        Edit
      </Button>
      <Button look="danger" blocked={denied} onClick={() => setEnding(callout)}>
        Turn off
      </Button>
    </>
  ) : (
    <Button look="primary" blocked={denied} onClick={() => setEditing('new')}>
      Set up auth callout
    </Button>
  );
  return (
    <>
      <PageHead
        tab="Auth callout"
        title="Auth callout"
        facts={<span>Clients log in with your own tokens or passwords, which a service of yours checks.</span>}
        actions={callout === undefined ? null : actions}
      />
      <Listing query={query} what="the auth callout" columns={['Setting']}>
        {(found) => (found ? <CalloutDetail callout={found} /> : <Prerequisites />)}
      </Listing>
      {editing ? <CalloutDialog callout={editing === 'new' ? null : editing} onClose={() => setEditing(null)} /> : null}
      {ending ? <TurnOffDialog callout={ending} onClose={() => setEnding(null)} /> : null}
    </>
  );
}

function TurnOffDialog({ callout, onClose }: { callout: AuthCallout; onClose: () => void }) {
  const { account } = useHere();
  const remove = useWrite({
    changes: ['callout'],
    send: () =>
      api.DELETE('/v1/accounts/{account}/auth-callout', {
        params: { path: { account: account.id }, header: { 'If-Match': callout.etag } },
      }),
  });
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Turn off auth callout"
      title="Turn off the auth callout of"
      name={account.name}
      impact={[{ what: 'Target accounts', figure: callout.target_account_ids.length }]}
      consequence="Clients can no longer log in through your service, and the sentinel stops working. If you set the callout up again, every client needs the new sentinel."
      onConfirm={async () => {
        await remove.mutateAsync();
        noteDone('Auth callout turned off.');
      }}
    />
  );
}
