import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@playwright/test';
import pg from 'pg';
import { guide } from '../support/guide.ts';
import { Key, UNLIMITED } from '../support/identities/keys.ts';
import { freePorts } from '../support/ports.ts';
import { home, root } from '../support/stack.ts';

// These tests kill their node, so they have their own and leave the shared stack alone.

const examples = join(root, 'docs/examples');
const children: ChildProcess[] = [];
let cwd: string;
let env: NodeJS.ProcessEnv;

/** Prepares a program and returns its command line. */
const commands: Record<string, (name: 'publisher' | 'worker') => string[]> = {
  go: (name) => {
    execFileSync('go', ['build', '-buildvcs=false', '-o', cwd, `./${name}`], { cwd: join(examples, 'go') });
    return [join(cwd, name)];
  },
  java: (name) => [
    process.env.JAVA_HOME ? join(process.env.JAVA_HOME, 'bin/java') : 'java',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    readFileSync(join(root, 'local-stack/target/test.classpath'), 'utf8').trim(),
    join(examples, 'java/src/main/java/example', name === 'worker' ? 'Worker.java' : 'Publisher.java'),
  ],
  javascript: (name) => {
    cpSync(join(examples, `javascript/${name}.mjs`), join(cwd, `${name}.mjs`));
    return [process.execPath, `${name}.mjs`];
  },
  python: (name) => [process.env.PENSTOCK_PYTHON ?? 'python3', join(examples, `python/${name}.py`)],
};

function start([program = '', ...args]: string[]) {
  const child = spawn(program, args, { cwd, env });
  children.push(child);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += String(text)));
  const prints = (text: RegExp) => expect.poll(() => output, { intervals: [50] }).toMatch(text);
  return { child, prints, output: () => output };
}

async function kill(child: ChildProcess): Promise<void> {
  if (child.kill('SIGKILL')) await once(child, 'exit');
}

async function startNode(): Promise<ChildProcess> {
  const node = start([join(root, 'data-plane/server/target/dist/nats-server'), '-c', 'node.conf']);
  await node.prints(/Server is ready/);
  return node.child;
}

function shell(script: string): string {
  return execFileSync('bash', ['-ec', script], { cwd, env, encoding: 'utf8' });
}

/** The code blocks of a page of the guide. */
function blocks(page: string, language: string): string[] {
  const text = readFileSync(join(guide, page), 'utf8');
  return [...text.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, 'gms'))].map(([, code = '']) => code);
}

const stateOf = (stream: string) => (JSON.parse(shell(`nats stream info ${stream} --json`)) as { state: object }).state;

/** Makes an empty database in the stack's PostgreSQL, and returns its URL. */
async function newDatabase(): Promise<string> {
  const read = (file: string): unknown => JSON.parse(readFileSync(join(home(), file), 'utf8'));
  const { ports } = read('state.json') as { ports: { postgres: number } };
  const { postgresSuperuser } = read('secrets.json') as { postgresSuperuser: string };
  const server = `postgres://postgres:${encodeURIComponent(postgresSuperuser)}@127.0.0.1:${ports.postgres}`;
  const name = `example_${Date.now()}`;
  await using admin = await session(`${server}/postgres`);
  await admin.query(`create database ${name}`);
  return `${server}/${name}`;
}

async function session(url: string): Promise<pg.Client & AsyncDisposable> {
  const client = new pg.Client(url);
  await client.connect();
  return Object.assign(client, { [Symbol.asyncDispose]: () => client.end() });
}

test.beforeEach(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'penstock-examples-'));
  symlinkSync(join(root, 'tests/e2e/node_modules'), join(cwd, 'node_modules'));
  const address = `127.0.0.1:${(await freePorts(1))[0]}`;
  const [operator, system, account] = [new Key('Operator'), new Key('Account'), new Key('Account')];
  const limits = { ...UNLIMITED, conn: -1, disk_storage: -1, streams: -1, consumer: -1 };
  writeFileSync(
    join(cwd, 'node.conf'),
    `listen: "${address}"
    jetstream { store_dir: store }
    operator: ${operator.issue(operator, {})}
    system_account: ${system.publicKey}
    resolver: MEMORY
    resolver_preload {
      ${system.publicKey}: ${operator.issue(system, { limits: UNLIMITED })}
      ${account.publicKey}: ${operator.issue(account, { limits })}
    }`,
  );
  writeFileSync(join(cwd, 'user.creds'), account.creds());
  env = {
    ...process.env,
    NATS_CONTEXT: '',
    NATS_URL: `nats://${address}`,
    NATS_CREDS: 'user.creds',
    NATS_TIMEOUT: '20s',
  };
});

test.afterEach(async () => {
  await Promise.all(children.splice(0).map(kill));
  rmSync(cwd, { recursive: true });
});

for (const [language, command] of Object.entries(commands)) {
  test(`the ${language} examples store each task once and finish it across a restart`, async () => {
    const node = await startNode();
    shell(/```sh\n(.*?)```/s.exec(readFileSync(join(examples, 'README.md'), 'utf8'))?.[1] ?? 'false');
    shell('nats stream edit TASKS --max-msg-size 200 --force');
    const worker = start(command('worker'));
    const publisher = start(command('publisher'));
    publisher.child.stdin.write('1\n');
    await publisher.prints(/stored 1 at sequence 1/);
    await worker.prints(/processed 1/);

    await kill(node);
    publisher.child.stdin.write('2\n1\nbroken\n');
    await publisher.prints(/retrying 2/);
    await startNode();
    await publisher.prints(/stored broken at sequence 3/);
    await worker.prints(/processed 2/);
    await worker.prints(/invalid broken/);
    await expect
      .poll(() => JSON.parse(shell('nats stream info TASKS --json')) as object)
      .toMatchObject({ state: { messages: 0, last_seq: 3 } });

    publisher.child.stdin.end(`${'9'.repeat(200)}\n`);
    await publisher.prints(/message size exceeds/);
    await expect.poll(() => publisher.child.exitCode).toBe(1);
    expect(publisher.output()).not.toMatch(/retrying.*message size exceeds/);
  });
}

test('the worker that replaces an SQS worker finishes a job and has a failed one retried', async () => {
  await startNode();
  shell(`nats stream add JOBS --subjects 'jobs.>' --retention work --defaults
    nats consumer add JOBS worker --pull --defaults --max-deliver 5 --metadata penstock.key_token=2 \\
      --metadata penstock.key_limit=3 --metadata penstock.hold=15m --metadata penstock.nak_delay=100ms
    nats pub jobs.acme.resize flaky --jetstream
    nats pub jobs.acme.resize sound --jetstream`);
  writeFileSync(join(cwd, 'worker.mjs'), blocks('sqs.md', 'js')[1] ?? '');
  writeFileSync(
    join(cwd, 'work.mjs'),
    `let failures = 0;
    export async function work(job) {
      if (job === 'flaky' && failures++ < 2) throw new Error('not yet');
      console.log('did ' + job);
    }`,
  );
  const worker = start([process.execPath, 'worker.mjs']);
  await worker.prints(/did sound/);
  await worker.prints(/did flaky/);
  await expect.poll(() => stateOf('JOBS')).toMatchObject({ messages: 0, last_seq: 2 });
});

test('the outbox relay stores each row once after a crash that outlasts the duplicate window', async () => {
  await startNode();
  shell("nats stream add ORDERS --subjects 'orders.>' --dupe-window 100ms --defaults");
  env.DATABASE_URL = await newDatabase();
  await using database = await session(env.DATABASE_URL);
  await using slow = await session(env.DATABASE_URL);
  const [table = '', insert = ''] = blocks('outbox.md', 'sql');
  const emptied = () =>
    expect.poll(async () => (await database.query('select from outbox')).rowCount, { intervals: [100] }).toBe(0);
  writeFileSync(join(cwd, 'relay.mjs'), blocks('outbox.md', 'js')[0] ?? '');
  await database.query(`${table}
    create function crash() returns trigger language plpgsql as $$ begin raise 'crash before the delete'; end $$;
    create trigger crash before delete on outbox for each row execute function crash()`);
  // This row has the lowest id and commits last.
  await slow.query(`begin; ${insert}`);
  await database.query(
    "insert into outbox (subject, payload) select 'orders.n' || n, n from generate_series(1, 499) n",
  );

  await start([process.execPath, 'relay.mjs']).prints(/crash before the delete/);
  expect(stateOf('ORDERS')).toMatchObject({ messages: 100 });
  await database.query(
    'create or replace function crash() returns trigger language plpgsql as $$ begin return old; end $$',
  );

  start([process.execPath, 'relay.mjs']);
  start([process.execPath, 'relay.mjs']);
  await emptied();
  await slow.query('commit');
  await emptied();
  expect(stateOf('ORDERS')).toMatchObject({ messages: 500, num_subjects: 500 });
});
