import { type Answer, type Call, Refusal } from './call';
import { iso, newId, type TestingState } from './seed';

export function passwordReset(call: Call): Answer {
  if (!call.parts[2]) return [202, { email: String(call.body.email) }];
  throw new Refusal(
    409,
    'state_conflict',
    'The link was used, replaced by a newer one, or is too old. Ask for a new one.',
  );
}

export function signUp(state: TestingState, call: Call): Answer {
  const [, , id, act] = call.parts;
  const after = (ms: number) => iso(state.now() + ms);
  if (!id) {
    const email = String(call.body.email);
    const signup = newId('sup');
    state.signups.set(signup, { email, code: '419072', token: `token-of-${signup}-padding` });
    if (call.body.organization_name) state.orgName = String(call.body.organization_name);
    return [202, { signup_id: signup, email, resend_after: after(60_000), expires_at: after(86_400_000) }];
  }
  if (id === 'verify-link') {
    const known = [...state.signups.values()].some((entry) => entry.token === call.body.token);
    if (!known) throw new Refusal(410, 'invalid_request', 'This link has been used or has ended.');
    return [200, { login_url: '/auth/login?redirect=%2F' }];
  }
  const signup = state.signups.get(id);
  if (!signup) throw new Refusal(404, 'not_found', 'No such sign-up.');
  if (act === 'resend')
    return [202, { signup_id: id, email: signup.email, resend_after: after(60_000), expires_at: after(86_400_000) }];
  if (String(call.body.code).replace(/\s/g, '') !== signup.code) {
    throw new Refusal(422, 'validation_failed', 'The code does not match. 4 more tries, then a new code is needed.');
  }
  return [200, { login_url: '/auth/login?redirect=%2F' }];
}
