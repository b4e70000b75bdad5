import { useQueryClient } from '@tanstack/react-query';
import { Link, Navigate, useNavigate } from '@tanstack/react-router';
import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import { ApiError } from '../api/error';
import { useMe } from '../api/queries';
import { useCall } from '../lib/use-call';
import { EnterCode, OutsideSso } from '../sign-in/gates';
import { AuthFrame } from '../ui/AuthFrame';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { PlainField } from '../ui/FormFields';

const LONGEST_NAME = 80;

/** Starts an organisation and goes to `/`, which shows its set-up and then opens its account. */
export function NewOrganisationForm(): ReactElement {
  const client = useQueryClient();
  const navigate = useNavigate();
  const call = useCall();
  const [typed, setTyped] = useState('');
  const name = typed.trim();
  const wrong = name.length > LONGEST_NAME ? `A name has ${LONGEST_NAME} characters at most.` : null;
  const blocked = call.busy ? 'The organisation is being created.' : name === '' ? 'A name is needed.' : wrong;
  const create = (): Promise<boolean> =>
    call.run(async (key) => {
      const made = body(await api.POST('/v1/orgs', { params: { header: { 'Idempotency-Key': key } }, body: { name } }));
      await client.invalidateQueries({ refetchType: 'all' });
      await navigate({ to: '/', search: { org: made.id } });
    }, name);
  return (
    <form
      className="stack"
      onSubmit={(event) => {
        event.preventDefault();
        if (!blocked) void create();
      }}
    >
      <PlainField label="Name of the organisation" value={typed} onChange={setTyped} error={wrong} />
      <Button type="submit" look="primary" size="large" blocked={blocked}>
        Start organisation
      </Button>
      {call.error ? <ErrorLine error={call.error} /> : null}
    </form>
  );
}

export function NewOrganisationPage(): ReactElement {
  const me = useMe();
  if (me.error instanceof ApiError && me.error.status === 401) return <Navigate to="/signup" replace />;
  if (me.data?.sign_in.second_factor === 'pending') return <EnterCode me={me.data} />;
  if (me.data?.sign_in.sso_organization_id) return <OutsideSso me={me.data} />;
  return (
    <AuthFrame tab="Start an organisation" gateOpen>
      <h1>Start an organisation</h1>
      <p className="lead">It has its own members, projects and accounts. You become its owner.</p>
      <NewOrganisationForm />
      <p className="small ink2" style={{ marginTop: 14 }}>
        <Link to="/">Back to the console</Link>
      </p>
    </AuthFrame>
  );
}
