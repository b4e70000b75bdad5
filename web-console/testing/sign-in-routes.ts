import type { Me, Membership } from '../src/api/types';
import { type Answer, type Call, Refusal } from './call';
import { IDS } from './ids';
import type { TestingState } from './seed';

/** The one code that the testing API takes. */
export const APP_CODE = '287082';
const SECRET = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ';
const RECOVERY_CODES = Array.from({ length: 10 }, (_, i) => `test${i}-codes`);

export interface SignInState {
  /** Whether the session came through the organisation's provider. */
  bySso: boolean;
  secondFactor: Me['sign_in']['second_factor'];
  provider: { issuer: string; client_id: string } | null;
  requireSso: boolean;
  requireSecondFactor: boolean;
}

export function emptySignIn(): SignInState {
  return { bySso: false, secondFactor: 'off', provider: null, requireSso: false, requireSecondFactor: false };
}

export function meSignIn({ bySso, secondFactor }: SignInState): Me['sign_in'] {
  return {
    sso_organization_id: bySso ? IDS.org : null,
    second_factor: secondFactor,
    recovery_codes_left: secondFactor === 'off' ? 0 : RECOVERY_CODES.length,
  };
}

/** What the session lacks. Its person is an owner, who may use a second factor in place of the provider. */
export function needs(signIn: SignInState): Membership['needs'] {
  if (signIn.secondFactor === 'verified') return null;
  if (signIn.requireSso && !signIn.bySso) return 'sso';
  return signIn.requireSecondFactor ? 'second_factor' : null;
}

function invalid(field: string, reason: string): Refusal {
  return new Refusal(422, 'validation_failed', reason, { invalid_parameters: [{ field, reason }] });
}

function secondFactor(signIn: SignInState, call: Call): Answer {
  const act = call.parts[4];
  if (signIn.bySso && act !== 'verify') throw new Refusal(403, 'permission_denied', 'Sign in with your password.');
  if (act === 'start')
    return [200, { secret: SECRET, uri: `otpauth://totp/Penstock:ines?secret=${SECRET}&issuer=Penstock` }];
  if (call.body.code !== APP_CODE) throw invalid('code', 'The code is wrong.');
  signIn.secondFactor = act === 'remove' ? 'off' : 'verified';
  return act === 'confirm' ? [200, { recovery_codes: RECOVERY_CODES }] : [204, null];
}

function sso(signIn: SignInState, { method, body }: Call): Answer {
  if (method === 'DELETE') {
    signIn.provider = null;
    return [204, null];
  }
  if (method === 'PUT') {
    if (!signIn.provider && !body.client_secret) throw invalid('client_secret', 'A secret is needed.');
    signIn.provider = { issuer: String(body.issuer), client_id: String(body.client_id) };
  }
  return [
    200,
    {
      configured: signIn.provider !== null,
      issuer: signIn.provider?.issuer ?? null,
      client_id: signIn.provider?.client_id ?? null,
      required_domain: null,
      redirect_uri: `https://id.penstock.example/realms/penstock/broker/${IDS.org}/endpoint`,
      sign_in_url: `https://console.penstock.example/sso/${IDS.org}`,
      etag: '"v1"',
    },
  ];
}

function policy(signIn: SignInState, { method, body }: Call): Answer {
  if (method === 'PUT') {
    const wanted = { requireSso: body.require_sso === true, requireSecondFactor: body.require_second_factor === true };
    if (wanted.requireSso && !signIn.provider) throw invalid('require_sso', 'Set a provider first.');
    const lacking = needs({ ...signIn, ...wanted });
    if (lacking) throw invalid(`require_${lacking}`, 'Your own session would not meet this.');
    Object.assign(signIn, wanted);
  }
  return [200, { require_sso: signIn.requireSso, require_second_factor: signIn.requireSecondFactor, etag: '"v1"' }];
}

/** Refuses what the session may not do, and answers the calls about signing in. */
export function signInAnswer({ signIn }: TestingState, call: Call): Answer | undefined {
  const [, kind, id, part, act] = call.parts;
  if (kind === 'me' && !id) return undefined;
  if (signIn.secondFactor === 'pending' && act !== 'verify')
    throw new Refusal(403, 'second_factor_required', 'Give your code first.');
  if (kind === 'me' && id === 'second-factor') return secondFactor(signIn, call);
  const lacking = needs(signIn);
  if (lacking && id && (kind === 'orgs' || kind === 'projects' || kind === 'accounts')) {
    throw new Refusal(403, `${lacking}_required`, 'The organisation refuses this session.', {
      params: { organization_id: IDS.org },
    });
  }
  if (kind === 'orgs' && part === 'sso') return sso(signIn, call);
  if (kind === 'orgs' && part === 'sign-in-policy') return policy(signIn, call);
  return undefined;
}
