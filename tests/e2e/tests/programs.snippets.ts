import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { jetstream, jetstreamManager, type JetStreamManager } from '@nats-io/jetstream';
import { Kvm } from '@nats-io/kv';
import { Objm } from '@nats-io/obj';
import type { NatsConnection } from '@nats-io/transport-node';
import { expect, type Page, test } from '@playwright/test';
import { apiTenant, listen, type Tenant } from '../support/tenants.ts';
import { copied, Terminal } from '../support/terminal.ts';

// Each language gets a new Free account and one empty folder. All commands and programs come from the console's copy buttons.

const STREAMS = [
  {
    what: 'a wildcard',
    config: { name: 'SHIPMENTS', subjects: ['shipments.>'] },
    sent: ['shipments.eu.created', 'shipments.late'],
  },
  {
    what: 'several subjects',
    config: { name: "SALES'$x", subjects: ['orders.*.paid', 'returns', 'refunds.>'] },
    sent: ['orders.eu.paid', 'returns', 'refunds.eu.7'],
  },
  {
    what: 'a work queue',
    config: { name: 'JOBS', subjects: ['jobs.*'], retention: 'workqueue' },
    sent: ['jobs.resize', 'jobs.mail'],
  },
];

/** Makes the terminal one that has Go but no `nats`. */
function withoutCli(terminal: Terminal): void {
  terminal.useOwnSettings();
  Object.assign(terminal.env, {
    PATH: terminal.env.PATH?.split(':')
      .filter((folder) => !existsSync(join(folder, 'nats')))
      .join(':'),
    GOPATH: join(terminal.folder, 'go'),
    GOMODCACHE: execFileSync('go', ['env', 'GOMODCACHE'], { encoding: 'utf8' }).trim(),
  });
}

for (const language of ['CLI', 'Java', 'JavaScript', 'Go', 'Python']) {
  test.describe(language, () => {
    let tenant: Tenant;
    let terminal: Terminal;
    let client: NatsConnection;
    let manager: JetStreamManager;

    const streams = () => `/accounts/${tenant.account}/streams`;
    const copyButtons = (page: Page) =>
      page.getByRole('tabpanel').getByRole('button', { name: /^Cop(y|ied)( Copied code)?$/ });

    async function connectPage(task: string, stream?: string): Promise<Page> {
      const page = await tenant.goto('/connect');
      if (stream) await page.getByLabel('Stream', { exact: true }).selectOption(stream);
      await page.getByRole('button', { name: task, exact: true }).click();
      return page;
    }

    /** Does what the language's tab says, and returns the commands that are left to run. */
    async function follow(page: Page): Promise<string> {
      await page.getByRole('tab', { name: language, exact: true }).click();
      const panel = page.getByRole('tabpanel');
      await expect(panel).toContainText('tests.creds');
      const code = await copied(copyButtons(page).first());
      if (language === 'CLI') return code;
      terminal.save(/Save as (\S+),/.exec(await panel.innerText())?.[1] ?? '', code);
      return copied(panel.getByRole('button', { name: 'Copy run command' }));
    }

    /** Runs a worker until the consumer has no work left, and returns what it printed. The CLI takes one message a run. */
    async function work(commands: string, stream: string, consumer: string, messages: number): Promise<string> {
      const state = () => manager.consumers.info(stream, consumer).catch((error: unknown) => ({ error }));
      const finished = { num_pending: 0, num_ack_pending: 0, num_redelivered: 0 };
      if (language === 'CLI') {
        const output = await terminal.run(`${commands}\n`.repeat(messages));
        await expect.poll(state).toMatchObject(finished);
        return output;
      }
      const worker = terminal.start(commands);
      await expect.poll(async () => ({ ...(await state()), output: worker.output() })).toMatchObject(finished);
      await worker.stop();
      return worker.output();
    }

    test.beforeAll(async ({ browser }) => {
      tenant = await apiTenant(browser, language.toLowerCase());
      client = await tenant.connect();
      manager = await jetstreamManager(client);
      terminal = new Terminal();
      if (language === 'CLI') withoutCli(terminal);
      terminal.fetch(tenant.creds, 'tests.creds');
      const page = await connectPage('Publish');
      await page.getByRole('tab', { name: language, exact: true }).click();
      await terminal.install(await copied(page.getByRole('button', { name: 'Copy install commands' })));
    });

    test.afterAll(async () => {
      await terminal.close();
      await client.close();
      await tenant.context.close();
    });

    test('publishes and subscribes without a stream', async () => {
      const seen = await listen(client, 'hello.world');
      await terminal.run(await follow(await connectPage('Publish')));
      await expect.poll(() => seen).toEqual(['hello.world {"id":1}']);

      const subscriber = terminal.start(await follow(await connectPage('Consume')));
      // Only a message shows that the subscription is there.
      const publisher = setInterval(() => client.publish('hello.world', 'is anybody there'), 200);
      await subscriber.prints('is anybody there').finally(() => clearInterval(publisher));
      await subscriber.stop();
    });

    test('answers a request', async () => {
      const page = await connectPage('Request');
      const first = await follow(page);
      if (language !== 'CLI') return expect(await terminal.run(first)).toContain('on my way');
      const responder = terminal.start(first);
      await responder.prints('Listening on');
      expect(await terminal.run(await copied(copyButtons(page).last()))).toContain('on my way');
      await responder.stop();
    });

    for (const { what, config, sent } of STREAMS) {
      test(`publishes to a stream with ${what}, and its worker gets every message`, async () => {
        await tenant.call('POST', streams(), config);
        await terminal.run(await follow(await connectPage('Publish', config.name)));
        for (const subject of sent) await jetstream(client).publish(subject, `sent to ${subject}`);
        expect((await manager.streams.info(config.name)).state.messages).toBe(sent.length + 1);

        const commands = await follow(await connectPage('Consume', config.name));
        const output = await work(commands, config.name, 'worker', sent.length + 1);
        for (const text of ['{"id":1}', ...sent.map((subject) => `sent to ${subject}`)]) expect(output).toContain(text);

        // The same code starts again when its consumer exists, and survives a payload that is no text.
        await jetstream(client).publish(sent[0] ?? '', Buffer.from('\xff later', 'latin1'));
        expect(await work(commands, config.name, 'worker', 1)).toContain('later');
      });
    }

    test("a new consumer's page has a worker that keeps to the consumer's filter and limits", async () => {
      await tenant.call('POST', streams(), { name: 'TASKS', subjects: ['tasks.>'], retention: 'workqueue' });
      const limits = { filter_subject: 'tasks.eu', max_batch: 1, max_expires: '5s' };
      await tenant.call('POST', `${streams()}/TASKS/consumers`, { name: 'europe', ...limits });
      const { config } = await manager.consumers.info('TASKS', 'europe');
      // A worker that pauses between its pulls does not finish this backlog.
      const backlog = language === 'CLI' ? 1 : 50;
      for (const place of ['us', ...Array<string>(backlog).fill('eu')])
        await jetstream(client).publish(`tasks.${place}`, `task for ${place}`);
      const commands = await follow(await tenant.goto('/streams/TASKS/consumers/europe'));
      expect(await work(commands, 'TASKS', 'europe', backlog)).toContain('task for eu');
      await expect.poll(async () => (await manager.streams.info('TASKS')).state.messages).toBe(1);
      expect((await manager.streams.info('TASKS')).state.consumer_count).toBe(1);
      expect((await manager.consumers.info('TASKS', 'europe')).config).toEqual(config);
    });

    test('writes and reads a key and an object, twice', async () => {
      const bucket = `sample-${language.toLowerCase()}`;
      for (const task of ['Key-value', 'Objects']) {
        const commands = await follow(await connectPage(task));
        for (let run = 0; run < 2; run++) expect(await terminal.run(commands)).toMatch(/^hello$/m);
      }
      expect((await (await new Kvm(client).open(bucket)).get('greeting'))?.revision).toBe(2);
      expect(await (await new Objm(client).open(bucket)).info('greeting.txt')).toMatchObject({ chunks: 1 });
    });
  });
}
