import { randomUUID } from 'node:crypto';
import { expect, test, type Page } from '@playwright/test';
import { staffPage } from '../support/billing.ts';
import { keycloakAdmin, requestToken } from '../support/keycloak.ts';
import { submitSignIn } from '../support/sign-in-form.ts';
import { addresses } from '../support/stack.ts';

const REALM = '/realms/penstock';
const PASSWORD = 'a long enough password';

interface Login {
  id: string;
  email: string;
  /** The user's path in the admin API. */
  path: string;
}

async function read<T>(path: string): Promise<T> {
  return JSON.parse(await keycloakAdmin('GET', path)) as T;
}

const staffRole = async (): Promise<object[]> => [await read<object>(`${REALM}/roles/penstock-staff`)];

async function statusOfSession(page: Page): Promise<number> {
  return (await page.request.get(`${addresses().api}/me`)).status();
}

/** A new member of staff, whose sign-in sets up no organisation. */
async function signedIn(page: Page): Promise<Login> {
  const email = `staff-${randomUUID()}@example.com`;
  const credentials = [{ type: 'password', value: PASSWORD }];
  await keycloakAdmin('POST', `${REALM}/users`, { username: email, email, enabled: true, credentials });
  const id = (await read<{ id: string }[]>(`${REALM}/users?exact=true&email=${email}`))[0]?.id ?? '';
  const path = `${REALM}/users/${id}`;
  await keycloakAdmin('POST', `${path}/role-mappings/realm`, await staffRole());
  await page.goto(`${addresses().console}/auth/login?redirect=/v1/me`);
  await submitSignIn(page, 'penstock', email, PASSWORD);
  await expect(page).toHaveURL(/\/v1\/me$/);
  expect(await statusOfSession(page)).toBe(200);
  return { id, email, path };
}

const events: Record<string, (login: Login) => Promise<unknown>> = {
  'signing the user out': ({ path }) => keycloakAdmin('POST', `${path}/logout`),
  'ending that one session': async ({ path }) => {
    const [session] = await read<{ id: string }[]>(`${path}/sessions`);
    return keycloakAdmin('DELETE', `${REALM}/sessions/${session?.id ?? ''}`);
  },
  'disabling the user': async ({ path }) =>
    keycloakAdmin('PUT', path, { ...(await read<object>(path)), enabled: false }),
  'deleting the user': ({ path }) => keycloakAdmin('DELETE', path),
  'taking the staff role': async ({ path }) =>
    keycloakAdmin('DELETE', `${path}/role-mappings/realm`, await staffRole()),
};

for (const [name, cause] of Object.entries(events)) {
  test(`${name} in Keycloak ends a session with its next call`, async ({ page }) => {
    await cause(await signedIn(page));
    expect(await statusOfSession(page)).toBe(401);
  });
}

test("a stranger's wrong passwords end no session", async ({ page }) => {
  const { id, email } = await signedIn(page);
  await expect
    .poll(async () => {
      await requestToken('penstock', {
        grant_type: 'password',
        client_id: 'admin-cli',
        username: email,
        password: 'x',
      });
      return read(`${REALM}/attack-detection/brute-force/users/${id}`);
    })
    .toMatchObject({ disabled: true });
  expect(await statusOfSession(page)).toBe(200);
});

test('another ./penstock up leaves the staff signed in', async ({ browser }) => {
  const first = await staffPage(browser);
  const second = await staffPage(browser);
  expect(await statusOfSession(first)).toBe(200);
  await Promise.all([first.context().close(), second.context().close()]);
});
