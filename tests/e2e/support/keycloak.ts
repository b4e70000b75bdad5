import { expect } from '@playwright/test';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { home } from './stack.ts';

const read = (file: string): unknown => JSON.parse(readFileSync(join(home(), file), 'utf8'));

export function keycloakUrl(): string {
  return `http://localhost:${String((read('state.json') as { ports: { keycloak: number } }).ports.keycloak)}`;
}

export function keycloakPassword(): string {
  return (read('secrets.json') as { keycloakAdmin: string }).keycloakAdmin;
}

export function requestToken(realm: string, form: Record<string, string>): Promise<Response> {
  return fetch(`${keycloakUrl()}/realms/${realm}/protocol/openid-connect/token`, {
    method: 'POST',
    body: new URLSearchParams(form),
  });
}

/** Calls the admin API of the stack's Keycloak, and returns the body of the answer. */
export async function keycloakAdmin(
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  body?: object,
): Promise<string> {
  const granted = await requestToken('master', {
    grant_type: 'password',
    client_id: 'admin-cli',
    username: 'admin',
    password: keycloakPassword(),
  });
  const { access_token: token } = (await granted.json()) as { access_token: string };
  const answer = await fetch(`${keycloakUrl()}/admin${path}`, {
    method,
    headers: { Authorization: `Bearer ${token}`, 'Content-Type': 'application/json' },
    body: body ? JSON.stringify(body) : null,
  });
  const text = await answer.text();
  expect(answer.ok, text).toBe(true);
  return text;
}
