import { expect, test } from '@playwright/test';
import { BusyAccount, homeNodes, onStack } from '../support/rounds.ts';
import { apiTenant } from '../support/tenants.ts';
import { report, timed } from './measure.ts';

const STREAMS = Number(process.env.PENSTOCK_BENCH_STREAMS ?? 50);
/** The account stores about 10 messages a second, whatever the number of its streams. */
const INTERVAL_MS = STREAMS * 100;
/** Copies that are older than this are not current. */
const MAX_STATE_AGE_MS = 60_000;

interface Outage {
  begin: () => unknown;
  end: () => unknown;
}

function frozen(): Outage {
  const pids = homeNodes();
  const signal = (name: string) => () => pids.map((pid) => process.kill(pid, name));
  return { begin: signal('SIGSTOP'), end: signal('SIGCONT') };
}

function reportPauses(account: BusyAccount, what: string, since: number): void {
  for (const language of ['go', 'python'])
    for (const role of ['worker', 'watcher']) {
      const pauses = account.applications
        .filter((one) => one.language === language && one.stream.startsWith('KV_') === (role === 'watcher'))
        .map((one) => one.longestPauseMs(since));
      if (pauses.length > 0) report(`${what}: longest pause of a ${language} ${role}`, Math.max(...pauses) / 1000, 's');
    }
}

/** One switch and one return. */
async function round(account: BusyAccount, name: string, outage?: Outage): Promise<void> {
  await account.untilAllWork();
  const began = Date.now();
  try {
    await outage?.begin();
    report(`${name}: switch`, (await timed(() => account.act('switch', { planned: !outage }))) / 1000, 's');
    await account.untilAllWork();
  } finally {
    await outage?.end();
  }
  const switched = Date.now();
  reportPauses(account, `${name}, switch`, began);
  await account.untilMissing();
  report(`${name}: return`, (await timed(() => account.act('return', { republish: true }))) / 1000, 's');
  await account.untilAllWork();
  reportPauses(account, `${name}, return`, switched);

  await account.untilProtected();
  await account.expectNoneLost();
  const repeats = account.repeats(began);
  report(`${name}: jobs repeated after a confirmed ack`, repeats.length, '');
  const excused = (at: number) => outage && at > began - MAX_STATE_AGE_MS && at < switched;
  expect(repeats.filter(({ confirmedAt }) => !excused(confirmedAt))).toEqual([]);
}

test('failover', async ({ browser }) => {
  const account = new BusyAccount(await apiTenant(browser, 'rounds'));
  try {
    await account.start(STREAMS, INTERVAL_MS);
    report('mirror', (await timed(() => account.act('mirror', { region: 'west' }))) / 1000, 's');
    await round(account, 'planned');
    await round(account, 'killed', {
      begin: () => onStack('region', 'kill', 'east'),
      end: () => onStack('region', 'start', 'east'),
    });
    await round(account, 'frozen', frozen());
    const stored = account.applications.reduce((sum, one) => sum + one.stored.length, 0);
    report('messages stored, none of them lost', stored, '');
  } finally {
    account.stop();
  }
});
