import { setTimeout as sleep } from 'node:timers/promises';
import { times } from '../load.ts';
import { call, say } from './calls.ts';
import type { Account } from './population.ts';

const MINUTE = 60_000;
/** Reading wakes an idle account, and an active one is sampled within a minute unless there is a backlog. */
const PATIENCE = 300_000;

interface History {
  metrics: Record<string, { mean: (number | null)[] }>;
}

/** The minutes from `from` to now in which some metric of an account is unknown. An account's first minute has no rates. */
export async function gaps(accounts: Account[], from: number): Promise<{ checked: number; missing: number }> {
  const to = Math.floor(Date.now() / MINUTE) * MINUTE;
  const deadline = Date.now() + PATIENCE;
  const result = { checked: 0, missing: 0 };
  const start = (account: Account) => Math.ceil(Math.max(from, account.made) / MINUTE) * MINUTE;
  let open = accounts.filter((account) => start(account) < to);
  while (open.length > 0) {
    const round = open;
    open = [];
    await times(round.length, 2, async (n) => {
      const account = round[n];
      if (!account) return;
      const range = `from=${new Date(start(account)).toISOString()}&to=${new Date(to).toISOString()}`;
      const lines = Object.values(
        (await call<History>(account.token, `/accounts/${account.id}/metrics?${range}`)).metrics,
      );
      const known = Array.from(
        { length: (to - start(account)) / MINUTE },
        (_, minute) => lines.length > 0 && lines.every(({ mean }) => typeof mean[minute] === 'number'),
      );
      if (!known.at(-1) && Date.now() < deadline) {
        open.push(account);
        return;
      }
      if (known.includes(false) && result.missing < 10)
        say(`gap in ${account.id} ${range}: ${known.map(Number).join('')}`);
      result.checked += known.length;
      result.missing += known.filter((minute) => !minute).length;
    });
    if (open.length > 0) await sleep(5000);
  }
  return result;
}
