import { readFileSync } from 'node:fs';
import { connect } from '@nats-io/transport-node';
import { seriousFindings } from '../support/axe.ts';
import { outcome } from '../support/nats.ts';
import { addresses, status, withoutServices } from '../support/stack.ts';
import { apiTenant, expect, test } from '../support/tenants.ts';

interface Issued {
  user: { id: string };
  issuance: { id: string };
  password: string;
}

const login = (token: string, servers = addresses().client) => connect({ servers, token, reconnect: false });

test('a password from the console works in every form and on every node, without the services', async ({ browser }) => {
  const owner = await apiTenant(browser, 'password');
  const page = await owner.goto('/credentials?create=true');
  await page.getByRole('textbox', { name: 'Name' }).fill('telegraf');
  await page.getByRole('radio', { name: 'Password' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Create credential' }).click();
  await page.getByRole('button', { name: 'Show', exact: true }).click();
  const url = await page.getByText(/^nats:\/\/telegraf:/).innerText();
  const { password } = new URL(url);
  expect(await seriousFindings(page)).toEqual([]);

  const client = await connect({ servers: addresses().client, user: 'any', pass: password });
  const listed = JSON.stringify(await owner.call('GET', `/accounts/${owner.account}/connections`));
  expect(listed).toContain('telegraf');
  expect(listed).not.toContain(password);
  await client.close();

  await withoutServices(async () => {
    for (const server of [url, url.replace('telegraf:', ''), addresses().websocket.replace('//', `//${password}@`)])
      expect((await outcome('nats', ['--server', server, '--timeout', '20s', 'pub', 'a', 'b'])).output).toContain(
        'Published',
      );
    const first = await login(password);
    const nodes = first.info?.connect_urls ?? [];
    expect(nodes).toHaveLength(3);
    for (const node of nodes) await (await login(password, node)).close();
    await first.close();
  });
  for (const { log } of status().services) expect(readFileSync(log, 'utf8').includes(password), log).toBe(false);
  await owner.context.close();
});

test('rotating, revoking, disabling and deleting close the connections of a password', async ({ browser }) => {
  const owner = await apiTenant(browser, 'password-ends');
  const { csrf_token: csrf } = await owner.call<{ csrf_token: string }>('GET', '/me');
  const headers = { 'X-CSRF-Token': csrf, Origin: addresses().console, 'If-Match': '*' };
  const endings: Record<string, (issued: Issued) => Promise<unknown>> = {
    rotated: async ({ user }) => {
      const next = await owner.call<Issued>('POST', `/users/${user.id}/actions/rotate`, {});
      await (await login(next.password)).close();
    },
    revoked: ({ issuance }) => owner.call('POST', `/issuances/${issuance.id}/actions/revoke`, {}),
    disabled: ({ user }) =>
      owner.page.request.patch(`${addresses().api}/users/${user.id}`, {
        headers,
        data: { disabled: true },
        failOnStatusCode: true,
      }),
    deleted: ({ user }) => owner.delete(`/users/${user.id}`),
  };
  for (const [name, end] of Object.entries(endings)) {
    const issued = await owner.call<Issued>('POST', `/accounts/${owner.account}/credentials`, {
      name,
      format: 'password',
    });
    const client = await login(issued.password);
    await end(issued);
    await client.closed();
    await expect(login(issued.password), name).rejects.toThrow(/Authorization Violation/);
  }
  const events = JSON.stringify(await owner.call('GET', `/accounts/${owner.account}/connection-events`));
  expect(events).toContain('has been revoked');
  expect(events).not.toContain('psw_');
  await owner.context.close();
});
