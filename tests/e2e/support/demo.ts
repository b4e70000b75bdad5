import { execFileSync } from 'node:child_process';
import type { Page } from '@playwright/test';
import { signIn } from './person.ts';
import { addresses, home, penstock } from './stack.ts';

export interface Demo {
  email: string;
  password: string;
  creds: string;
}

/** Runs `up --demo` and returns what it printed. */
export function startDemo(): Demo {
  const output = execFileSync(penstock, ['up', '--demo', '--home', home()], { encoding: 'utf8' });
  const [, email, password, creds] = /Demo login +(\S+) +password (\S+).*\n +Credentials +(.+)/.exec(output) ?? [];
  if (!email || !password || !creds) throw new Error(`up --demo printed no login:\n${output}`);
  return { email, password, creds };
}

/** Signs in as the demo's owner, and returns the address of the account's overview. */
export async function openDemo(page: Page, demo: Demo): Promise<string> {
  await page.goto(`${addresses().console}/auth/login?redirect=/`);
  return `${addresses().console}/accounts/${await signIn(page, { ...demo, organisation: 'Demo Shop' })}`;
}
