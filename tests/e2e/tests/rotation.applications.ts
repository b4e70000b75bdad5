import { renameSync, writeFileSync } from 'node:fs';
import { expect, test } from '@playwright/test';
import { freeAccount } from '../applications/accounts.ts';
import { go, java, javascript, type Login, python } from '../applications/programs.ts';

interface Issued {
  user: { id: string; signing_key_group_id: string };
  creds: string | null;
  password: string | null;
}

const CLIENTS = {
  'nats.go': go('steady'),
  'nats.js': javascript('steady.mjs'),
  'nats.py': python('steady.py'),
  jnats: java('Steady'),
};

/** Starts each client. The result holds how often each had reconnected when its last publish was acknowledged. */
function publishSteadily(login: Login, signal: AbortSignal): Record<string, string> {
  const seen: Record<string, string> = {};
  for (const [name, run] of Object.entries(CLIENTS)) {
    const line = (text: string, from: string) => {
      if (from === 'stdout') seen[name] = text;
    };
    run(login, { line, signal }).then(
      () => (seen[name] = 'closed for good'),
      (error: unknown) => (seen[name] = String(error)),
    );
  }
  return seen;
}

for (const [format, variable] of [
  ['creds', 'NATS_CREDS'],
  ['password', 'NATS_TOKEN_FILE'],
] as const) {
  test(`each client carries on through rotations of its ${format} and its signing key`, async ({ browser }) => {
    const { login, tenant, close } = await freeAccount(browser);
    const account = `/accounts/${tenant.account}`;
    await tenant.call('POST', `${account}/streams`, { name: 'orders', subjects: ['orders'] });
    const file = `${login.NATS_CREDS}.rotated`;
    const replaceFile = ({ creds, password }: Issued) => {
      writeFileSync(`${file}.new`, password ?? creds ?? '');
      renameSync(`${file}.new`, file);
    };
    const first = await tenant.call<Issued>('POST', `${account}/credentials`, { name: 'steady', format });
    replaceFile(first);

    const actions = `/users/${first.user.id}/actions`;
    const overlap = { overlap: '10s' };
    const rotateUser = () => tenant.call<Issued>('POST', `${actions}/rotate`, overlap);
    const rotateKey = async () => {
      await tenant.call('POST', `/signing-key-groups/${first.user.signing_key_group_id}/actions/rotate`, overlap);
      return tenant.call<Issued>('POST', `${actions}/issue`, { format });
    };
    const end = new AbortController();
    const seen = publishSteadily({ NATS_URL: login.NATS_URL, [variable]: file }, end.signal);
    const expectReconnects = (count: number) =>
      expect
        .poll(() => seen, { timeout: 90_000 })
        .toEqual(Object.fromEntries(Object.keys(CLIENTS).map((name) => [name, String(count)])));
    try {
      await expectReconnects(0);
      // The key comes twice, because nats.js survives one authorization violation but not two.
      for (const [done, rotate] of [rotateKey, rotateKey, rotateUser].entries()) {
        replaceFile(await rotate());
        await expectReconnects(done + 1);
      }
    } finally {
      end.abort();
      await close();
    }
  });
}
