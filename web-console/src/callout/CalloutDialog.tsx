import { useState } from 'react';
import type { AuthCallout } from '../api/callout';
import { api } from '../api/client';
import { useTree, useUsers } from '../api/queries';
import { usePrincipal } from '../api/resources';
import { useWrite } from '../api/use-write';
import { useHere } from '../frame/here';
import { denied } from '../frame/permissions';
import { publicKeyProblem } from '../lib/nkey';
import { Command } from '../ui/Copy';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, SelectField } from '../ui/FormFields';
import { PublicKeyField } from '../ui/PublicKeyField';

interface Props {
  /** Null sets one up. */
  callout: AuthCallout | null;
  onClose: () => void;
}

export function CalloutDialog({ callout, onClose }: Props) {
  const account = useHere().account.id;
  const users = useUsers(account).data?.data.filter(({ state }) => state !== 'revoked') ?? [];
  const [chosen, setChosen] = useState(callout?.service_user_id);
  const user = users.length === 1 ? users[0] : users.find(({ id }) => id === chosen);
  // Encryption has its own switch, so that a cleared seed cannot turn it off.
  const [encrypted, setEncrypted] = useState(Boolean(callout?.xkey));
  const [xkey, setXkey] = useState(callout?.xkey ?? '');
  const [targets, setTargets] = useState(callout?.target_account_ids ?? []);
  const others = useOtherAccounts();
  const forbidden = targets.map((id) => others.get(id)).find((target) => target?.denied);
  const save = useWrite({
    // A new target may have had no public key when the accounts were last read.
    changes: ['callout', 'tree'],
    send: (service_user_id: string) =>
      api.PUT('/v1/accounts/{account}/auth-callout', {
        params: { path: { account }, header: callout ? { 'If-Match': callout.etag } : {} },
        body: { service_user_id, target_account_ids: targets, ...(encrypted ? { xkey } : {}) },
      }),
  });
  const done = () => {
    noteDone(callout ? 'Auth callout changed.' : 'Auth callout turned on.');
    onClose();
  };
  const noUser = users.length ? 'Choose a user' : 'Create a credential for your service first';
  const problem = user ? (encrypted ? publicKeyProblem(xkey, 'curve') : null) : `${noUser}.`;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={callout ? 'Edit auth callout' : 'Set up auth callout'}
      lead={
        callout ? 'The sentinel stays the same.' : 'Your service will decide every login to this account but its own.'
      }
      act={callout ? 'Save auth callout' : 'Turn on auth callout'}
      blocked={forbidden ? `You need signing_keys:write on the target ${forbidden.name}.` : problem}
      call={save.call}
      onSubmit={() => user && save.mutate(user.id, { onSuccess: done })}
    >
      <SelectField
        label="Service user"
        mono
        value={user?.id ?? ''}
        onChange={setChosen}
        options={[
          ...(user ? [] : [{ value: '', label: noUser }]),
          ...users.map(({ id, name }) => ({ value: id, label: name })),
        ]}
        help="Only this user receives login requests, on $SYS.REQ.USER.AUTH."
      />
      <TargetFields saved={callout?.target_account_ids ?? []} targets={targets} onChange={setTargets} />
      <CheckField
        checked={encrypted}
        onChange={setEncrypted}
        text="Encrypt login requests"
        help="Recommended: they contain your users’ tokens and passwords."
      />
      {encrypted ? (
        <>
          <PublicKeyField
            kind="curve"
            label="Public xkey"
            value={xkey}
            onChange={setXkey}
            help="This command saves a new seed for your service and prints its public key."
          />
          <Command>nats auth nkey gen curve --output xkey.nk && nats auth nkey show xkey.nk</Command>
        </>
      ) : null}
    </FormDialog>
  );
}

/** The organisation's other accounts by id, each with the reason why the person may not make it a target. */
function useOtherAccounts(): Map<string, { name: string; denied: string | null }> {
  const here = useHere();
  const principal = usePrincipal().data;
  const others = (useTree().data ?? []).filter(
    ({ org, account }) => org.id === here.org.id && account.id !== here.account.id,
  );
  return new Map(
    others.map(({ org, project, account }) => [
      account.id,
      { name: `${account.name}, ${project.name}`, denied: denied(principal, org.id, project.id, 'signing_keys:write') },
    ]),
  );
}

interface TargetProps {
  saved: readonly string[];
  targets: readonly string[];
  onChange: (targets: string[]) => void;
}

function TargetFields({ saved, targets, onChange }: TargetProps) {
  const others = useOtherAccounts();
  // A saved target that this person cannot see is listed by its id.
  const ids = [...new Set([...others.keys(), ...saved])];
  return (
    <fieldset className="plain-set">
      <legend className="field-label">Target accounts</legend>
      <span className="help tiny ink3">
        {ids.length
          ? 'Your service may put users into this account and those ticked. Each needs a signing key of your own.'
          : 'You have no other account, so users stay in this one.'}
      </span>
      {ids.map((id) => (
        <CheckField
          key={id}
          checked={targets.includes(id)}
          onChange={(on) => onChange(on ? [...targets, id] : targets.filter((other) => other !== id))}
          text={<span className="mono break">{others.get(id)?.name ?? id}</span>}
          fixed={targets.includes(id) ? undefined : (others.get(id)?.denied ?? undefined)}
        />
      ))}
    </fieldset>
  );
}
