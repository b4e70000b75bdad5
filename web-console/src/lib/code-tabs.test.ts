import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { makeConsumer } from '../../testing/seed';
import type { ConsumerCreate, ConsumerPatch, StreamCreate, StreamPatch } from '../api/types';
import {
  consumerAddCommand,
  consumerCreateTabs,
  consumerEditTabs,
  streamAddCommand,
  streamCreateTabs,
  streamEditTabs,
} from './code-tabs';
import { FLAG_A_LINE } from './shell';

beforeEach(() => void vi.stubGlobal('window', { location: { origin: 'https://console.test' } }));
afterEach(() => void vi.unstubAllGlobals());

const lines = (command = '') => command.split(FLAG_A_LINE);
const beyond = (command: string, plain: string) =>
  lines(command)
    .filter((flag) => !lines(plain).includes(flag))
    .join(' ');
const request = (command: string) => JSON.parse(/'(\{.*\})'/.exec(command)?.[1] ?? '');

describe('nats stream add', () => {
  const stream = { name: 'A', allow_direct: true };
  const plain = streamAddCommand(stream);

  it('answers the questions of the CLI', () => {
    expect(lines(plain).join(' ')).toBe(
      'nats stream add A --retention=limits --storage=file --discard=old --allow-direct --defaults',
    );
  });

  it.each<[Partial<StreamCreate>, string]>([
    [{ retention: 'workqueue', storage: 'memory', discard: 'new' }, '--retention=work --storage=memory --discard=new'],
    [{ retention: 'interest', num_replicas: 2 }, '--retention=interest --replicas=2'],
    [{ max_age: '0s', max_bytes: -1, num_replicas: 1, compression: 'none', persist_mode: 'default' }, ''],
    [{ max_age: '1h', duplicate_window: '5m', compression: 's2' }, '--max-age=1h --dupe-window=5m --compression=s2'],
    [{ max_bytes: 1, max_msgs: 2, max_msgs_per_subject: 3 }, '--max-bytes=1 --max-msgs=2 --max-msgs-per-subject=3'],
    [{ max_msg_size: 4, max_consumers: 5, first_seq: '6' }, '--max-msg-size=4 --max-consumers=5 --first-sequence=6'],
    [{ mirror: { name: 'B' }, mirror_direct: true }, '--mirror=B --allow-mirror-direct'],
    [{ sources: [{ name: 'B' }, { name: 'C' }] }, '--source=B --source=C'],
    [{ placement: { cluster: 'eu', tags: ['a', 'b'] } }, '--cluster=eu --tag=a --tag=b'],
    [{ allow_direct: false }, '--no-allow-direct'],
    [{ allow_direct: undefined }, '--no-allow-direct'],
    [{ allow_rollup_hdrs: true }, '--allow-rollup'],
    [{ deny_delete: true }, '--deny-delete'],
    [{ deny_purge: true }, '--deny-purge'],
    [{ discard_new_per_subject: true }, '--discard-per-subject'],
    [{ allow_msg_ttl: true, subject_delete_marker_ttl: '1m' }, '--allow-msg-ttl --subject-del-markers-ttl=1m'],
    [{ persist_mode: 'async' }, '--persist-mode=async'],
    [{ no_ack: true }, '--no-ack'],
    [{ allow_atomic: true }, '--allow-batch'],
    [{ allow_batched: true }, '--allow-fast'],
    [{ allow_msg_counter: true }, '--allow-counter'],
    [{ allow_msg_schedules: true }, '--allow-schedules'],
    [{ subject_transform: { src: 'a', dest: 'b' } }, '--transform-source=a --transform-destination=b'],
    [{ subject_transform: { src: '', dest: 'b' } }, "--transform-source='>' --transform-destination=b"],
    [{ republish: { dest: 'b' } }, "--republish-source='>' --republish-destination=b"],
    [
      { republish: { src: 'a', dest: 'b', headers_only: true } },
      '--republish-source=a --republish-destination=b --republish-headers',
    ],
    [
      { consumer_limits: { inactive_threshold: '1m', max_ack_pending: 7 } },
      '--limit-consumer-inactive=1m --limit-consumer-max-pending=7',
    ],
    [{ metadata: { team: 'a b' } }, "--metadata='team=a b'"],
  ])('writes %j', (config, flags) => {
    expect(beyond(streamAddCommand({ ...stream, ...config }), plain)).toBe(flags);
  });

  it.each<Partial<StreamCreate>>([{ subjects: ['a,b'] }, { metadata: { 'team:name': 'x' } }])(
    'asks the broker itself for what the CLI would split: %j',
    (config) => {
      expect(request(streamAddCommand({ ...stream, ...config }))).toMatchObject(config);
    },
  );

  it('gives the broker no field that only the API knows', () => {
    const mirror = { name: 'B', opt_start_seq: '7' };
    const command = streamAddCommand({
      name: 'A',
      mirror,
      deletion_protection: true,
      archive_after: '1h',
      local_bytes: 2048,
    });
    expect(request(command)).toEqual({
      name: 'A',
      mirror: { name: 'B', opt_start_seq: 7 },
      metadata: { 'penstock.archive_after': '1h', 'penstock.local_bytes': '2048' },
    });
  });
});

describe('nats consumer add', () => {
  const plain = consumerAddCommand('A', { name: 'w' });

  it('answers the questions of the CLI', () => {
    expect(lines(plain).join(' ')).toBe(
      'nats consumer add A w --pull --deliver=all --ack=explicit --replay=instant --defaults',
    );
  });

  it.each<[Partial<ConsumerCreate>, string]>([
    [{ deliver_policy: 'by_start_sequence', opt_start_seq: '9' }, '--deliver=9'],
    [{ deliver_policy: 'last_per_subject', filter_subject: 'a.*' }, "--filter='a.*' --deliver=subject"],
    [{ deliver_policy: 'new', filter_subjects: ['a', 'b'] }, '--filter=a --filter=b --deliver=new'],
    [{ description: 'x', ack_policy: 'all', ack_wait: '5s' }, '--description=x --ack=all --wait=5s'],
    [{ max_deliver: 2, max_ack_pending: 3, max_waiting: 4 }, '--max-deliver=2 --max-pending=3 --max-waiting=4'],
    [{ max_batch: 5, max_bytes: 6, max_expires: '7s' }, '--max-pull-batch=5 --max-pull-bytes=6 --max-pull-expire=7s'],
    [{ replay_policy: 'original', headers_only: true }, '--replay=original --headers-only'],
    [{ sample_freq: '50%', inactive_threshold: '1m' }, '--sample=50 --inactive-threshold=1m --ephemeral'],
    [{ priority_policy: 'prioritized', priority_groups: ['g'] }, '--prioritized-groups=g'],
    [
      { priority_policy: 'pinned_client', priority_groups: ['g'], priority_timeout: '2m' },
      '--pinned-groups=g --pinned-ttl=2m',
    ],
    [{ priority_policy: 'none', priority_groups: ['g'], max_deliver: -1 }, ''],
    [{ deliver_subject: 'to', deliver_group: 'q', rate_limit_bps: 8 }, '--target=to --deliver-group=q --bps=8'],
    [{ flow_control: true, idle_heartbeat: '5s' }, '--flow-control --heartbeat=5s'],
    [{ num_replicas: 3, mem_storage: true }, '--replicas=3 --memory'],
  ])('writes %j', (config, flags) => {
    expect(beyond(consumerAddCommand('A', { name: 'w', ...config }), plain)).toBe(flags);
  });

  it.each<Partial<ConsumerCreate>>([
    { max_ack_pending: -1 },
    { priority_policy: 'overflow', priority_groups: ['g'] },
    { metadata: { 'team:name': 'x' } },
  ])('asks the broker itself for %j', (config) => {
    expect(request(consumerAddCommand('A', { name: 'w', ...config })).config).toMatchObject(config);
  });

  it('gives the broker no durable name for a consumer that ends when it is idle, and its own fields as metadata', () => {
    const own = {
      dead_letter_subject: 'dead',
      key_token: 2,
      key_limit: 3,
      rate: '50/s',
      hold: '1m',
      nak_delay: ['1s', '2s'],
    };
    expect(request(consumerAddCommand('A', { name: 'w', backoff: ['1s'], inactive_threshold: '2s', ...own }))).toEqual({
      stream_name: 'A',
      action: 'create',
      config: {
        name: 'w',
        backoff: [1e9],
        inactive_threshold: 2e9,
        metadata: {
          'penstock.dead_letter_subject': 'dead',
          'penstock.key_token': '2',
          'penstock.key_limit': '3',
          'penstock.rate': '50/s',
          'penstock.hold': '1m',
          'penstock.nak_delay': '1s 2s',
        },
      },
    });
  });
});

describe('edits', () => {
  const stream = { account_id: 'acct_1', name: 'A#' };
  const consumer = makeConsumer('A#', 'w?');
  const ofStream = (patch: StreamPatch) => streamEditTabs('acct_1', 'A#', '"v7"', patch, stream);
  const ofConsumer = (patch: ConsumerPatch) => consumerEditTabs('acct_1', consumer, patch, consumer);

  it.each<[StreamPatch, string]>([
    [{ description: 'a b', subjects: ['a', 'b'] }, "--description='a b' --subjects=a --subjects=b"],
    [{ max_age: '1h', max_bytes: 1, max_msgs: 2 }, '--max-age=1h --max-bytes=1 --max-msgs=2'],
    [{ max_msgs_per_subject: 3, max_msg_size: 4 }, '--max-msgs-per-subject=3 --max-msg-size=4'],
    [{ discard: 'new', duplicate_window: '1m', compression: 's2' }, '--discard=new --dupe-window=1m --compression=s2'],
    [{ duplicate_window: null }, '--dupe-window=0s'],
    [{ allow_direct: true, allow_rollup_hdrs: false }, '--allow-direct --no-allow-rollup'],
    [{ allow_direct: false, allow_rollup_hdrs: true }, '--no-allow-direct --allow-rollup'],
    [{ deny_delete: true, deny_purge: false }, '--deny-delete --no-deny-purge'],
    [{ deny_delete: false, deny_purge: true }, '--no-deny-delete --deny-purge'],
  ])('of a stream: %j', (patch, flags) => {
    expect(lines(ofStream(patch)[1]?.text).join(' ')).toBe(`nats stream edit 'A#' ${flags} --force`);
  });

  it.each<[ConsumerPatch, string]>([
    [{ description: 'x', ack_wait: '5s', max_deliver: 2 }, '--description=x --wait=5s --max-deliver=2'],
    [{ max_ack_pending: 3, sample_freq: '5%', headers_only: true }, '--max-pending=3 --sample=5 --headers-only'],
    [{ sample_freq: null, headers_only: false, num_replicas: 3 }, '--sample=0 --no-headers-only --replicas=3'],
    [{ filter_subject: null, filter_subjects: ['a', 'b'] }, '--filter=a --filter=b'],
    [{ filter_subject: 'a', filter_subjects: null, inactive_threshold: '1m' }, '--filter=a --inactive-threshold=1m'],
    [{ max_batch: 4, max_bytes: 5, max_expires: '6s' }, '--max-pull-batch=4 --max-pull-bytes=5 --max-pull-expire=6s'],
    [{ filter_subject: null }, "--filter=''"],
    [{ filter_subjects: null, max_deliver: null }, "--filter='' --max-deliver=-1"],
  ])('of a consumer: %j', (patch, flags) => {
    expect(lines(ofConsumer(patch)[1]?.text).join(' ')).toBe(`nats consumer edit 'A#' 'w?' ${flags} --force`);
  });

  it.each<ConsumerPatch>([
    { description: null },
    { ack_wait: null },
    { max_ack_pending: -1 },
    { inactive_threshold: null },
    { max_batch: null },
    { max_bytes: null },
    { max_expires: '0s' },
    { num_replicas: 0 },
  ])('gives no flag that the CLI would ignore: %j', (patch) => {
    expect(ofConsumer(patch)[1]?.text).toMatch(new RegExp(`^# ${Object.keys(patch)[0]}: no flag.*--config=FILE$`, 's'));
  });

  it('keeps acknowledgements off in a stream that has them off', () => {
    const tabs = streamEditTabs('acct_1', 'A', '"v7"', { max_msgs: 7 }, { ...stream, no_ack: true });
    expect(lines(tabs[1]?.text).join(' ')).toBe('nats stream edit A --max-msgs=7 --no-ack --force');
  });

  it('gives no command for a consumer that is not durable', () => {
    const tabs = consumerEditTabs('acct_1', { ...consumer, durable_name: null }, { description: 'x' }, consumer);
    expect(tabs[1]?.text).toBe('# The CLI edits only durable consumers; send the JSON with curl.');
  });

  it('names the fields that the CLI cannot change', () => {
    expect(ofStream({ subjects: ['a,b'] })[1]?.text).toMatch(/^# subjects: no flag.*--config=FILE$/s);
    expect(ofStream({ description: '' })[1]?.text).toMatch(/^# description: no flag.*--config=FILE$/s);
    expect(ofStream({ deletion_protection: true })[1]?.text).toMatch(
      /^# deletion_protection: no flag.*--config=FILE$/s,
    );
    expect(ofStream({ deletion_protection: true, max_msgs: 1 })[1]?.text).toMatch(
      /^# deletion_protection: .*--max-msgs=1.*--force$/s,
    );
  });

  it('gives curl the escaped address, the token, the version and the body', () => {
    const streams = 'https://console.test/v1/accounts/acct_1/streams';
    const token = '-H "Authorization: Bearer $PENSTOCK_TOKEN"';
    const patch = "-H 'Content-Type: application/merge-patch+json'";
    const post = [token, "-H 'Content-Type: application/json'", `--data '{\n  "name": "x"\n}'`];
    expect(lines(ofStream({})[3]?.text)).toEqual([
      `curl -X PATCH '${streams}/A%23'`,
      token,
      patch,
      `-H 'If-Match: "v7"'`,
      "--data '{}'",
    ]);
    expect(lines(ofConsumer({})[3]?.text)).toEqual([
      `curl -X PATCH '${streams}/A%23/consumers/w%3F'`,
      token,
      patch,
      `-H 'If-Match: "v1"'`,
      "--data '{}'",
    ]);
    expect(lines(streamCreateTabs('acct_1', { name: 'x' }, 1)[3]?.text)).toEqual([`curl -X POST ${streams}`, ...post]);
    expect(lines(consumerCreateTabs('acct_1', 'A#', { name: 'x' })[3]?.text)).toEqual([
      `curl -X POST '${streams}/A%23/consumers'`,
      ...post,
    ]);
  });

  it('imports into Terraform only what exists', () => {
    expect(consumerCreateTabs('acct_1', 'A', { name: 'x' })[2]?.text).not.toContain('import {');
    expect(consumerCreateTabs('acct_1', 'A', { name: 'x' }, true)[2]?.text).toContain('"acct_1/A/x"');
  });
});
