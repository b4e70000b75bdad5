import { useState } from 'react';
import { useTree } from '../api/queries';
import { usePrincipal } from '../api/resources';
import { denied } from '../frame/permissions';
import type { FormUnit } from '../lib/duration';
import { postQuantumProblem } from '../lib/nkey';
import { lifeDuration, lifeProblem } from '../lib/scopes';
import { Choice } from '../ui/Field';
import { CheckField, SelectField } from '../ui/FormFields';
import { PublicKeyField } from '../ui/PublicKeyField';
import { DurationField } from '../ui/TypedFields';

/**
 * The fields that say which account gets a share and for how long. `taken` has the ids of those that have one. `acceptText`
 * names what is done in the other account at once.
 */
export function useShareTarget(
  owner: string,
  taken: readonly (string | null)[],
  acceptText = 'Accept at once in its name',
) {
  const principal = usePrincipal().data;
  const tree = useTree().data ?? [];
  const org = tree.find(({ account }) => account.id === owner)?.org.id;
  const ours = tree.filter((entry) => entry.org.id === org && entry.account.id !== owner);
  const free = ours.filter(({ account }) => !taken.includes(account.id));
  const [to, setTo] = useState<'own' | 'other'>(ours.length ? 'own' : 'other');
  const [picked, setTarget] = useState<string | null>(null);
  const target = picked ?? (ours.length === 1 ? free[0]?.account.id : undefined) ?? '';
  const chosen = to === 'own' ? ours.find(({ account }) => account.id === target) : undefined;
  const mayAccept = !chosen || !denied(principal, chosen.org.id, chosen.project.id, 'sharing:write');
  const [key, setKey] = useState('');
  const [wanted, setAccept] = useState(true);
  const accept = wanted && mayAccept;
  const [ends, setEnds] = useState(false);
  const [life, setLife] = useState('90');
  const [unit, setUnit] = useState<FormUnit>('days');
  const keyWrong =
    key && !/^A[A-Z2-7]{55}$/.test(key)
      ? (postQuantumProblem(key) ?? 'A public account key is 56 characters long and starts with A.')
      : null;
  const lifeWrong = ends ? lifeProblem(life, unit, 3650) : null;
  const needed =
    to === 'own' ? (target ? null : 'Choose an account.') : key ? keyWrong : 'The public key of the account is needed.';
  const first = free.length
    ? 'Choose'
    : ours.length
      ? 'Every account has a share already'
      : 'You have no other account';
  const fields = (
    <>
      <Choice
        label="Share with"
        value={to}
        onChange={setTo}
        options={[
          { value: 'own', label: 'This organisation' },
          { value: 'other', label: 'An account of another organisation' },
        ]}
      />
      {to === 'own' ? (
        <>
          <SelectField
            label="Account"
            mono
            value={target}
            onChange={setTarget}
            options={[
              { value: '', label: first },
              ...free.map(({ account, project }) => ({ value: account.id, label: `${account.name}, ${project.name}` })),
            ]}
          />
          <CheckField
            checked={accept}
            onChange={setAccept}
            text={acceptText}
            fixed={mayAccept ? undefined : 'You may not change that account, so its people get an offer.'}
          />
        </>
      ) : (
        <PublicKeyField
          kind="account"
          label="Public key of the account"
          value={key}
          onChange={setKey}
          error={keyWrong}
          help="Its people find it under Connect."
        />
      )}
      <CheckField checked={ends} onChange={setEnds} text="It ends by itself" />
      {ends ? (
        <DurationField
          label="Expires after"
          placeholder=""
          value={life}
          unit={unit}
          error={lifeWrong}
          onChange={setLife}
          onUnit={setUnit}
          help="Nothing is shared after that."
        />
      ) : null}
    </>
  );
  const body = () => ({
    ...(to === 'own' ? { target_account_id: target, auto_accept: accept } : { target_public_key: key }),
    ...(ends ? { expires_in: lifeDuration(life, unit) } : {}),
  });
  return {
    fields,
    body,
    blocked: needed ?? lifeWrong,
    acceptedAtOnce: to === 'own' && accept,
    account: chosen?.account,
  };
}
