import { IDS } from '../../testing/ids';
import { A, type Shot } from './shot';
import { requireSignIn } from '../../testing/stated';

/** Single sign-on and the second factor. */
export const SIGN_IN: readonly Shot[] = [
  {
    name: 'sign-in-settings',
    path: `/orgs/${IDS.org}/sign-in`,
    before: (api) =>
      (api.state.signIn.provider = { issuer: 'https://login.meridian-freight.example', client_id: 'penstock' }),
  },
  {
    name: 'sign-in-suspended',
    path: `/orgs/${IDS.org}/sign-in`,
    before: (api) => (api.state.signIn.provider = { issuer: 'https://accounts.google.com', client_id: 'penstock' }),
  },
  { name: 'profile', path: '/profile' },
  { name: 'after-reset', path: '/after-reset' },
  {
    name: 'secrets-revoke',
    path: '/secrets',
    act: async (page) => {
      await page.getByRole('button', { name: 'Tick all' }).click();
      await page.getByRole('button', { name: 'Revoke ticked' }).click();
    },
  },
  { name: 'sso-find', path: '/sso' },
  { name: 'sso-start', path: `/sso/${IDS.org}` },
  { name: 'sso-required', path: A, before: (api) => requireSignIn(api, 'sso') },
  { name: 'enter-code', path: A, before: (api) => (api.state.signIn.secondFactor = 'pending') },
  {
    name: 'second-factor',
    path: '/second-factor',
    act: async (page) => {
      await page.getByRole('button', { name: 'Set up an app' }).click();
      await page.getByTestId('totp-secret').waitFor();
    },
  },
];
