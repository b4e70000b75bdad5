import { useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import type { Me } from '../api/types';
import { loginUrl } from '../frame/session';
import { passwordProblem } from '../lib/password';
import { type CallStatus, useCall } from '../lib/use-call';
import { type Answer, SecretsQuestion, UNDECIDED } from '../ui/SecretsChoice';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { Field } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { PlainField } from '../ui/FormFields';
import { PasswordField } from '../ui/PasswordField';
import { bareAddress } from '../lib/typed/address';

interface Props {
  me: Me;
  onClose: () => void;
}

/** The call without a refusal that one of these fields shows. */
function besides(call: CallStatus, ...fields: string[]): CallStatus {
  return fields.some((name) => call.error?.fieldReasons[name]) ? { ...call, error: null } : call;
}

function CurrentPassword({
  value,
  call,
  onChange,
}: {
  value: string;
  call: CallStatus;
  onChange: (value: string) => void;
}): ReactElement {
  const error = call.error?.fieldReasons.current_password;
  return (
    <Field label="Current password" error={error}>
      {(id, described) => (
        <span className={error ? 'input wrong' : 'input'}>
          <input
            id={id}
            type="password"
            autoComplete="current-password"
            aria-describedby={described}
            aria-invalid={error ? true : undefined}
            value={value}
            onChange={(event) => onChange(event.target.value)}
          />
        </span>
      )}
    </Field>
  );
}

export function NameDialog({ me: { user }, onClose }: Props): ReactElement {
  const call = useCall();
  const client = useQueryClient();
  const [name, setName] = useState(user.name === user.email ? '' : user.name);
  const save = async (): Promise<void> => {
    await api.POST('/v1/me/actions/change-name', { body: { name } });
    await client.invalidateQueries();
    noteDone('Your name is saved.');
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change your name"
      act="Save name"
      call={besides(call, 'name')}
      onSubmit={() => call.run(save)}
    >
      <PlainField
        label="Name"
        autoFocus
        help="Members of your organisations see it."
        value={name}
        error={call.error?.fieldReasons.name}
        onChange={setName}
      />
    </FormDialog>
  );
}

export function EmailDialog({ onClose }: Props): ReactElement {
  const call = useCall();
  const client = useQueryClient();
  const [email, setEmail] = useState('');
  const [password, setPassword] = useState('');
  // Null until a code is sent.
  const [code, setCode] = useState<string | null>(null);
  const submit = async (): Promise<void> => {
    const body = { email: bareAddress(email), current_password: password };
    if (code === null) {
      await api.POST('/v1/me/actions/change-email', { body });
      setCode('');
      return;
    }
    await api.POST('/v1/me/actions/confirm-email', { body: { ...body, code } });
    await client.invalidateQueries();
    noteDone('Your address is changed. Sign in with it from now on.');
    onClose();
  };
  const startOver = (): void => {
    call.clear();
    setCode(null);
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change your address"
      lead="We mail a code to the new address, and tell the present one once it is changed."
      act={code === null ? 'Send code' : 'Confirm address'}
      call={code === null ? besides(call, 'email', 'current_password') : besides(call, 'code')}
      onSubmit={() => call.run(submit)}
    >
      {code === null ? (
        <>
          <PlainField
            label="New address"
            type="email"
            autoFocus
            value={email}
            error={call.error?.fieldReasons.email}
            onChange={setEmail}
          />
          <CurrentPassword value={password} call={call} onChange={setPassword} />
        </>
      ) : (
        <>
          <p className="wrap-words" role="status">
            A mail is on its way to <b>{email}</b>. Keep this window open.
          </p>
          <PlainField
            label="Six-digit code"
            mono
            value={code}
            error={call.error?.fieldReasons.code}
            onChange={setCode}
          />
          <div>
            <Button size="compact" onClick={startOver}>
              Ask for a new code
            </Button>
          </div>
        </>
      )}
    </FormDialog>
  );
}

export function PasswordDialog({ me, onClose }: Props): ReactElement {
  const call = useCall();
  const [current, setCurrent] = useState('');
  const [password, setPassword] = useState('');
  const save = async (): Promise<void> => {
    await api.POST('/v1/me/actions/change-password', { body: { current_password: current, password } });
    window.location.assign(`${loginUrl('/profile')}&login_hint=${encodeURIComponent(me.user.email)}`);
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change your password"
      lead="All your sessions end, and you sign in again. Single sign-on asks for the new password once. API tokens and NATS clients are not affected."
      act="Set password"
      blocked={passwordProblem(password)}
      call={besides(call, 'current_password', 'password')}
      onSubmit={() => call.run(save)}
    >
      <CurrentPassword value={current} call={call} onChange={setCurrent} />
      <PasswordField
        label="New password"
        value={password}
        error={call.error?.fieldReasons.password}
        onChange={setPassword}
      />
    </FormDialog>
  );
}

export function DeleteDialog({ me, onClose }: Props): ReactElement {
  const [inTheWay, setInTheWay] = useState<unknown[]>([]);
  const [shown, setShown] = useState<{ count: number; names: string[] } | null>(null);
  const [answer, setAnswer] = useState<Answer>('');
  const remove = async (): Promise<void> => {
    try {
      const secrets = answer === 'revoke' || answer === 'keep' ? answer : undefined;
      await api.POST('/v1/me/actions/delete', { body: { email: me.user.email, secrets } });
    } catch (failure) {
      const { code, problem } = asApiError(failure);
      const ids = problem?.params?.organizations;
      setInTheWay(Array.isArray(ids) ? ids : []);
      // Only the refusal counts the secrets of organisations that do not admit this session.
      if (code === 'secrets_undecided')
        setShown({ count: Number(problem?.params?.secrets), names: problem?.params?.names as string[] });
      throw failure;
    }
    window.location.assign('/signed-out');
  };
  const names = me.organizations.filter((org) => inTheWay.includes(org.id)).map((org) => org.name);
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Delete login"
      name={me.user.email}
      impact={[{ what: 'Organisations that you leave', figure: me.organizations.length }]}
      consequence="Your roles and personal tokens end at once, and organisations without other members are closed. Open invoices stay due."
      unready={shown && !answer ? UNDECIDED : null}
      onConfirm={remove}
    >
      {shown ? (
        <>
          <SecretsQuestion count={shown.count} own value={answer} onChange={setAnswer} />
          <p className="small mono wrap-words">
            {shown.names.join(', ')}
            {shown.count > shown.names.length ? ', …' : ''}
          </p>
        </>
      ) : null}
      {names.length > 0 ? (
        <p className="wrap-words">
          Close or hand over first: <b>{names.join(', ')}</b>
        </p>
      ) : null}
    </DangerDialog>
  );
}
