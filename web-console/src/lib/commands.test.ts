import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { render } from '../terraform/render';
import { consumerAddCommand, streamAddCommand } from './code-tabs';
import { nameToSegment, segmentToName } from '../routes/route-names';
import { snippet } from '../client-code/snippets';
import { contextCommand } from './shell';

/** The arguments that a real shell makes of a command. */
function argumentsOf(command: string): string[] {
  const script = `nats() { printf '%s\\0' "$@"; }\nterraform() { nats "$@"; }\n${command}`;
  return execFileSync('sh', ['-c', script], { cwd: '/', encoding: 'utf8' }).split('\0').slice(0, -1);
}

const NAMES = ['Aufträge', 'a:b+c', "it's", '$HOME', 'a"b`c;d', '50%?#&', '(x)', '~new'];

it.each(NAMES)('hands the name %s to the CLI and to Terraform as it is', (name) => {
  expect(argumentsOf(streamAddCommand({ name })).slice(0, 3)).toEqual(['stream', 'add', name]);
  expect(argumentsOf(consumerAddCommand(name, { name })).slice(0, 4)).toEqual(['consumer', 'add', name, name]);
  const [, , id = ''] = argumentsOf(render('stream', { account_id: 'acct_1', name }).importCommand);
  expect(id.split('/').map(decodeURIComponent)).toEqual(['acct_1', name]);
});

it.each(['-x', '@file'])('puts the name %s after the end of the flags', (name) => {
  expect(argumentsOf(streamAddCommand({ name })).slice(-3)).toEqual(['--defaults', '--', name]);
});

const LOGIN = { url: 'nats://h', creds: 'a.creds', user: 'a' };

it('keeps a name inside the string literals of a snippet', () => {
  const task = { heading: 'Consume', stream: `it's"x`, consumer: 'w', create: false } as const;
  expect(snippet('JavaScript', task, LOGIN).texts[0]).toContain(String.raw`'it\'s\"x'`);
  for (const language of ['Java', 'Go', 'Python'] as const) {
    expect(snippet(language, task, LOGIN).texts[0]).toContain(String.raw`"it's\"x"`);
  }
});

it.each([...NAMES, '-x', '@file', 'worker'])('hands the stream %s to the CLI in a snippet as it is', (stream) => {
  const [text = ''] = snippet('CLI', { heading: 'Consume', stream, consumer: 'ORDERS', create: false }, LOGIN).texts;
  const guard = /^[-@]/.test(stream) ? ['--'] : [];
  expect(argumentsOf(text.split('\n')[1] ?? '')).toEqual(['consumer', 'next', '--ack', ...guard, stream, 'ORDERS']);
});

it('saves a context with the absolute path of the credential', () => {
  const words = argumentsOf(contextCommand({ url: 'nats://h:4222', creds: 'first-app.creds', user: 'first app' }));
  expect(words.slice(0, 3)).toEqual(['context', 'save', 'first-app']);
  expect(words[words.indexOf('--creds') + 1]).toMatch(/^\/+first-app\.creds$/);
});

it('asks the broker itself for a consumer that starts at a time', () => {
  const config = { name: 'late', deliver_policy: 'by_start_time', opt_start_time: '2026-12-26T05:00:00Z' } as const;
  const [verb, subject, body = ''] = argumentsOf(consumerAddCommand('ORDERS', config));
  expect([verb, subject]).toEqual(['request', '$JS.API.CONSUMER.CREATE.ORDERS.late']);
  expect(JSON.parse(body)).toMatchObject({ stream_name: 'ORDERS', config: { ...config, durable_name: 'late' } });
});

it('keeps a long sequence and braces in a request as they are', () => {
  const config = { name: 'w', backoff: ['1s'], opt_start_seq: '18446744073709551615', description: '{{Count}}' };
  const words = argumentsOf(consumerAddCommand('ORDERS', config));
  expect(words[2]).toContain('"opt_start_seq":18446744073709551615');
  expect(words).toContain('--no-templates');
});

it('marks one replica as meant where the project would raise it', () => {
  const mark = '--metadata=penstock.single_replica=true';
  expect(argumentsOf(streamAddCommand({ name: 'A', num_replicas: 1 }, 3))).toContain(mark);
  expect(argumentsOf(streamAddCommand({ name: 'A', num_replicas: 1 }, 1))).not.toContain(mark);
  expect(argumentsOf(streamAddCommand({ name: 'A', num_replicas: 3 }, 3))).not.toContain(mark);
});

it('gives every name an address of its own, apart from that of the form', () => {
  fc.assert(
    fc.property(fc.stringMatching(/^~{0,3}(new)?.?$/), (name) => {
      expect(nameToSegment(name)).not.toBe('~new');
      expect(segmentToName(nameToSegment(name))).toBe(name);
    }),
  );
});
