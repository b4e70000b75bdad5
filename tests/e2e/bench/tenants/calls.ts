import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { addresses } from '../../support/stack.ts';

const agent = new Agent({ keepAlive: true });
const MAX_PRINTED = 20;
let failures = 0;

export const failedCalls = (): number => failures;

export function say(line: string): void {
  process.stdout.write(`${new Date().toISOString().slice(11, 19)} ${line}\n`);
}

/** Counts a failure and goes on. No call is repeated. */
export function failed(failure: unknown): void {
  if (++failures <= MAX_PRINTED) say(`FAILED ${String(failure)}`);
}

/** A GET with an API token, or a POST when there is a body. */
export async function call<T>(token: string, path: string, body?: object): Promise<T> {
  const method = body ? 'POST' : 'GET';
  const headers = {
    Authorization: `Bearer ${token}`,
    ...(body && { 'Content-Type': 'application/json' }),
    ...(path.endsWith('/credentials') && { 'Idempotency-Key': crypto.randomUUID() }),
  };
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(addresses().api + path, { agent, method, headers }, resolve)
      .on('error', reject)
      .end(body && JSON.stringify(body));
  });
  const content = await text(answer);
  const status = answer.statusCode ?? 500;
  if (status >= 300) throw new Error(`${method} ${path}: ${status} ${content}`);
  return JSON.parse(content) as T;
}
