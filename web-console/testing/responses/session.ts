import { DOCUMENT } from '../contract';
import { ME } from '../access-state';
import { type Call, ORG, routes } from '../call';
import { DAY, IDS, iso, newId } from '../ids';

export const CSRF = 'testing-csrf';
const SECRET = 'GEZDGNBVGY3TQOJQGEZDGNBVGY3TQOJQ';
const RECOVERY_CODES = Array.from({ length: 10 }, (_, i) => `test${i}-codes`);
const POLICY = { require_sso: false, require_second_factor: false, etag: '"v1"' };
const ALL_PERMISSIONS =
  'organization members service_accounts projects accounts sharing signing_keys credentials streams consumers kv objects messages schemas connectors billing'
    .split(' ')
    .flatMap((kind) => [`${kind}:read`, `${kind}:write`])
    .concat('audit:read');

function me({ state }: Call) {
  const { bySso, secondFactor, needs } = state.signIn;
  const done = state.bootstrap === 'ready';
  const member = done && !state.billing.outsider && secondFactor !== 'pending';
  return {
    user: { id: ME, ...state.person },
    staff: state.billing.staff,
    organizations: member ? [{ id: IDS.org, name: state.orgName, role: 'owner', needs }] : [],
    sign_in: {
      sso_organization_id: bySso ? IDS.org : null,
      second_factor: secondFactor,
      recovery_codes_left: secondFactor === 'off' ? 0 : RECOVERY_CODES.length,
    },
    csrf_token: CSRF,
    onboarding: {
      bootstrap: {
        state: state.bootstrap,
        steps: ['organization', 'project', 'account', 'signing_key_group', 'broker_sync'].map((name, i) => ({
          name,
          state: done || i < 2 ? 'succeeded' : i === 2 ? 'running' : 'pending',
          error: null,
        })),
        organization_id: IDS.org,
        project_id: IDS.project,
        account_id: done ? IDS.account : null,
        signing_key_group_id: done ? IDS.group : null,
      },
    },
  };
}

const sso = ({ state: { signIn } }: Call) => ({
  configured: signIn.provider !== null,
  issuer: signIn.provider?.issuer ?? null,
  client_id: signIn.provider?.client_id ?? null,
  required_domain: null,
  suspended_reason: signIn.provider?.issuer.endsWith('google.com')
    ? 'Google signs in private accounts too, so enter your Workspace domain'
    : null,
  redirect_uri: `https://id.penstock.example/realms/penstock/broker/${IDS.org}/endpoint`,
  sign_in_url: `https://console.penstock.example/sso/${IDS.org}`,
  etag: '"v1"',
});

export const sessionRoutes = [
  routes('/auth', {
    'POST /logout': ({ state }) => {
      state.session = false;
      return { redirect: '/signed-out' };
    },
  }),
  routes('/v1', {
    'GET /links': () => ({
      support: 'mailto:support@example.com',
      status: null,
      terms: 'https://example.com/terms',
      privacy: 'https://example.com/privacy',
    }),
    'GET /openapi.json': () => DOCUMENT,
    'GET /me': me,
    'GET /principal': ({ state: { person, orgName, access } }) => {
      const rights = {
        role: access.permissions ? 'viewer' : 'owner',
        permissions: access.permissions ?? ALL_PERMISSIONS,
      };
      const organizations = [{ id: IDS.org, name: orgName, ...rights, project_permissions: {} }];
      return { kind: 'user', id: ME, ...person, token: null, organizations };
    },
    'POST /signup': ({ body, now }) => ({
      signup_id: newId('sup'),
      email: body.email,
      resend_after: iso(now + 60_000),
      expires_at: iso(now + DAY),
    }),
    'POST /signup/{signup}/verify': () => ({ login_url: '/auth/login?redirect=%2F' }),
    'POST /sso-links': () => null,
    'POST /password-reset': ({ body }) => ({ email: body.email }),
  }),
  routes('/v1/me/second-factor/actions', {
    'POST /start': () => ({ secret: SECRET, uri: `otpauth://totp/Penstock:ines?secret=${SECRET}&issuer=Penstock` }),
    'POST /verify': ({ state }) => (state.signIn.secondFactor = 'verified'),
    'POST /confirm': ({ state }) => {
      Object.assign(state.signIn, { secondFactor: 'verified', needs: null });
      return { recovery_codes: RECOVERY_CODES };
    },
  }),
  routes(ORG, {
    'GET /sign-in-policy': () => POLICY,
    'GET /sso': sso,
    'POST /sso/actions/test': () => ({ result: 'accepted', answer: 'HTTP 400: invalid_grant' }),
    'PUT /sso': (call) => {
      call.state.signIn.provider = { issuer: String(call.body.issuer), client_id: String(call.body.client_id) };
      return sso(call);
    },
    'DELETE /sso': ({ state }) => (state.signIn.provider = null),
  }),
];
