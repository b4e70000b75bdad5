import { useState } from 'react';
import { api, body, newIdempotencyKey } from '../api/client';
import { type ApiError, asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import type { CredentialResult, SigningKeyGroup, User } from '../api/types';
import { useDenied } from '../frame/permissions';
import type { FormUnit } from '../lib/duration';
import { publicKeyProblem } from '../lib/nkey';
import { userNameProblem } from '../lib/names';
import { Button } from '../ui/Button';
import { Command } from '../ui/Copy';
import { Dialog } from '../ui/Dialog';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice, Field } from '../ui/Field';
import { lifeDuration, lifeProblem } from '../lib/scopes';
import { DurationField } from '../ui/TypedFields';
import { NO_RATES, type RateForm, rateProblem, ratesPatch, toRateForm } from '../lib/rate-limits';
import { CheckField } from '../ui/FormFields';
import { PublicKeyField } from '../ui/PublicKeyField';
import { RateFields } from '../ui/RateLimitsDialog';

/** What the caller gets once, and keeps in memory only while its dialog is open. */
export interface Issued {
  user: User;
  issuance: CredentialResult['issuance'];
  jwt: string | null;
  creds: string | null;
  password: string | null;
}

interface Props {
  opened: boolean;
  onClose: () => void;
  account: string;
  groups: readonly SigningKeyGroup[];
  /** Issue to this user instead of making a new one. */
  forUser?: User | null | undefined;
  takenNames: readonly string[];
  onIssued: (issued: Issued) => void;
}

const DAYS = '90';

const HELP = {
  generated: 'You download a .creds file. The seed in it is not kept here.',
  own: 'Your seed never leaves your machine. You get a JWT for its public key.',
  password: 'For software that cannot read a .creds file. The password also works as a token.',
};

function nameProblem(name: string, taken: readonly string[]): string | null {
  if (name.trim() === '') return 'A name is needed: it tells later which client this is.';
  if (taken.includes(name.trim())) return `${name.trim()} exists already. Issue to it from its row, or choose another name.`;
  return userNameProblem(name.trim());
}

export function CreateDialog({ opened, onClose, account, groups, forUser, takenNames, onIssued }: Props) {
  const refresh = useRefresh();
  const denied = useDenied('credentials:write');
  const [name, setName] = useState('');
  const [group, setGroup] = useState('');
  const [kind, setKind] = useState<keyof typeof HELP>('generated');
  const [publicKey, setPublicKey] = useState('');
  const [ttl, setTtl] = useState(DAYS);
  const [unit, setUnit] = useState<FormUnit>('days');
  const [rates, setRates] = useState<RateForm | null>(null);
  const [touched, setTouched] = useState({ name: false, key: false });
  const [busy, setBusy] = useState(false);
  const [failure, setFailure] = useState<ApiError | null>(null);
  // Kept only when the answer got lost: pressing again then cannot issue two credentials.
  const [unanswered, setUnanswered] = useState<{ content: string; key: string } | null>(null);

  const wrongName = forUser ? null : nameProblem(name, takenNames);
  const wrongKey = kind === 'own' ? publicKeyProblem(publicKey, 'user') : null;
  const wrongTtl = lifeProblem(ttl, unit, 365);
  const wrong = wrongName ?? wrongKey ?? wrongTtl ?? (rates && rateProblem(rates));

  const close = () => {
    setName('');
    setPublicKey('');
    setTouched({ name: false, key: false });
    setFailure(null);
    setKind('generated');
    setRates(null);
    onClose();
  };

  const create = async () => {
    setTouched({ name: true, key: true });
    if (denied || wrong || busy) return;
    setBusy(true);
    setFailure(null);
    const request = {
      ttl: lifeDuration(ttl, unit),
      ...(kind === 'own' ? { public_key: publicKey.trim() } : {}),
      ...(kind === 'password' ? { format: kind } : {}),
    };
    const limits = rates ? { rate_limits: ratesPatch(NO_RATES, rates) } : {};
    const content = JSON.stringify([forUser?.id ?? name, group, request, limits]);
    const key = unanswered?.content === content ? unanswered.key : newIdempotencyKey();
    const header = { 'Idempotency-Key': key };
    try {
      let issued: Issued;
      if (forUser) {
        const result = body(await api.POST('/v1/users/{user}/actions/issue', { params: { path: { user: forUser.id }, header }, body: request }));
        issued = { ...result, user: forUser };
      } else {
        issued = body(
          await api.POST('/v1/accounts/{account}/credentials', {
            params: { path: { account }, header },
            body: { name: name.trim(), ...(group ? { signing_key_group_id: group } : {}), ...limits, ...request },
          }),
        );
      }
      setUnanswered(null);
      if (issued.jwt) {
        onIssued(issued);
        close();
      } else {
        setFailure(asApiError('The credential was issued, but its answer was lost. Issue another one from the user’s row.'));
      }
      await refresh('users', 'issuances', 'user-issuances', 'onboarding');
    } catch (error) {
      const failed = asApiError(error);
      setFailure(failed);
      setUnanswered(failed.isOffline ? { content, key } : null);
    } finally {
      setBusy(false);
    }
  };

  return (
    <Dialog
      opened={opened}
      onClose={close}
      title={
        forUser ? (
          <>
            Issue another credential to <span className="mono">{forUser.name}</span>
          </>
        ) : (
          'Create credential'
        )
      }
      lead={forUser ? 'Those issued before stay valid until they end or are revoked.' : 'A user with a key of its own. Give each client its own, so that one can be revoked without the others.'}
      foot={
        <>
          <Button look="primary" blocked={busy ? 'The credential is being issued.' : denied} onClick={create}>
            {busy ? 'Creating credential' : 'Create credential'}
          </Button>
          <Button look="ghost" onClick={close}>
            Cancel
          </Button>
        </>
      }
    >
      <form
        className="stack"
        style={{ gap: 14 }}
        noValidate
        onSubmit={(event) => {
          event.preventDefault();
          void create();
        }}
      >
        {forUser ? null : (
          <Field label="Name" error={touched.name ? wrongName : null} help="Clients do not see it; connections and the audit log show it.">
            {(id, described) => (
              <span className={touched.name && wrongName ? 'input mono wrong' : 'input mono'}>
                <input
                  id={id}
                  data-autofocus
                  value={name}
                  placeholder="first-app"
                  autoComplete="off"
                  spellCheck={false}
                  aria-describedby={described}
                  onChange={(event) => setName(event.target.value)}
                  onBlur={() => setTouched((before) => ({ ...before, name: name !== '' }))}
                />
              </span>
            )}
          </Field>
        )}
        {!forUser && groups.length > 1 ? (
          <Field label="Signing-key group" help="What the group may do, the user may do.">
            {(id, described) => (
              <span className="input mono">
                <select id={id} value={group} aria-describedby={described} onChange={(event) => setGroup(event.target.value)}>
                  <option value="">default</option>
                  {groups
                    .filter((entry) => entry.name !== 'default')
                    .map((entry) => (
                      <option key={entry.id} value={entry.id}>
                        {entry.name}
                      </option>
                    ))}
                </select>
              </span>
            )}
          </Field>
        ) : null}
        <Choice
          label="Key or password"
          value={kind}
          onChange={setKind}
          options={[
            { value: 'generated', label: 'Generate a key' },
            { value: 'own', label: 'I have a key' },
            { value: 'password', label: 'Password' },
          ]}
          help={HELP[kind]}
        />
        {kind === 'own' ? (
          <>
            <PublicKeyField
              kind="user"
              label="Public user nkey"
              value={publicKey}
              onChange={setPublicKey}
              onBlur={() => setTouched((before) => ({ ...before, key: publicKey !== '' }))}
              error={touched.key ? wrongKey : null}
            />
            <div>
              <div className="label" style={{ marginBottom: 4 }}>
                Make a key pair; the public key is printed, the seed goes to the file
              </div>
              <Command>nats auth nkey gen user --output user.nk && nats auth nkey show user.nk</Command>
            </div>
          </>
        ) : null}
        <DurationField label="Expires after" placeholder="" value={ttl} onChange={setTtl} unit={unit} onUnit={setUnit} error={wrongTtl} help="Default 90 days, a year at most. A client with an ended credential is disconnected." />
        {forUser ? null : (
          <CheckField checked={rates !== null} onChange={(on) => setRates(on ? toRateForm(NO_RATES) : null)} text="Limit its rates" help="They hold on each node, beside the account's." />
        )}
        {rates ? <RateFields form={rates} onChange={setRates} placeholder={() => "the account's"} /> : null}
        <button type="submit" hidden aria-hidden="true" tabIndex={-1} />
      </form>
      {failure ? <ErrorLine error={failure} /> : null}
    </Dialog>
  );
}
