import { expect, it } from 'vitest';
import { render, renderAll, type TerraformKind } from './render';

const lines = (resource = '') =>
  resource
    .split('\n')
    .slice(1, -2)
    .map((line) => line.trim().replace(/ +=/, ' ='))
    .join(' ');
const A = { account_id: 'a', name: 'n' };

it.each<[TerraformKind, object, string]>([
  [
    'project',
    { name: 'n', environment: 'production', min_replicas: 1, max_replicas: 3, deletion_protection: false },
    'name = "n" environment = "production" min_replicas = 1 deletion_protection = false',
  ],
  ['project', { name: 'n', environment: 'development', min_replicas: 3, max_replicas: 3 }, 'name = "n"'],
  [
    'account',
    {
      name: 'n',
      project_id: 'p',
      home_region: 'e',
      regions: ['e', 'w'],
      rate_limits: { messages: 1, bytes: 1024, api_calls: 2, connects: 3 },
    },
    'name = "n" project = "p" home_region = "e" regions = ["e", "w"] rate_limits = { messages = 1 bytes = "1KiB" api_calls = 2 connects = 3 }',
  ],
  [
    'account',
    {
      name: 'n',
      project_id: 'p',
      default_permissions: { publish: { deny: ['a'] }, subscribe: { allow: ['b'] }, responses: { max: 1, ttl: '1m' } },
    },
    'name = "n" project = "p" default_permissions = { publish = { deny = ["a"] } subscribe = { allow = ["b"] } responses = { max = 1 ttl = "1m" } }',
  ],
  [
    'signing_key_group',
    {
      ...A,
      template: {
        publish: { deny: ['a'] },
        subscribe: { deny: ['b'] },
        connections: 3,
        subscriptions: 1,
        payload_bytes: 1024,
        data_bytes: 2048,
        connection_types: ['MQTT'],
        source_cidrs: ['::1'],
        bearer: true,
      },
    },
    'name = "n" account = "a" scope = { publish = { deny = ["a"] } subscribe = { deny = ["b"] } connections = 3 subscriptions = 1 payload = "1KiB" data = "2KiB" connection_types = ["MQTT"] source_cidrs = ["::1"] bearer = true }',
  ],
  [
    'user',
    { name: 'n', signing_key_group_id: 'g', disabled: true, jwt_ttl: '1h', tags: ['t'] },
    'name = "n" signing_key_group = "g" disabled = true jwt_ttl = "1h" tags = ["t"]',
  ],
  [
    'user_revocation',
    { account_id: 'a', public_key: '*', before: '2026-11-30T09:00:00Z', reason: 'r' },
    'account = "a" public_key = "*" before = "2026-11-30T09:00:00Z" reason = "r"',
  ],
  [
    'export',
    {
      ...A,
      subject: '*',
      type: 'service',
      response_type: 'chunked',
      token_required: false,
      account_token_position: 1,
      service_latency: { sampling: 5, subject: 'l' },
      allow_trace: true,
      advertise: true,
    },
    'name = "n" account = "a" subject = "*" type = "service" response_type = "chunked" token_required = false account_token_position = 1 service_latency = { sampling = 5 subject = "l" } allow_trace = true advertise = true',
  ],
  [
    'import',
    { ...A, remote_public_key: 'K', type: 'service', subject: 's', local_subject: 'l', share_connection_info: true },
    'name = "n" account = "a" remote_public_key = "K" type = "service" subject = "s" local_subject = "l" share_connection_info = true',
  ],
  [
    'stream_share',
    { account_id: 'a', stream: 'S', target_account_id: 'b', target_public_key: 'K', expires_in: '1h' },
    'account = "a" stream = "S" target_account = "b" expires_in = "1h"',
  ],
  ['service_account', { name: 'n', project_id: 'p', disabled: true }, 'name = "n" project = "p" disabled = true'],
  [
    'api_token',
    {
      name: 'n',
      owner: { id: 's' },
      scopes: ['*'],
      project_ids: ['p'],
      signing_key_group_ids: ['g'],
      cidrs: ['::1'],
      state: 'disabled',
    },
    'service_account = "s" name = "n" scopes = ["*"] projects = ["p"] signing_key_groups = ["g"] cidrs = ["::1"] disabled = true',
  ],
  [
    'role_assignment',
    { principal: { id: 'u' }, role: 'admin', project_id: 'p' },
    'principal = "u" role = "admin" project = "p"',
  ],
  [
    'alert_rule',
    {
      ...A,
      metric: 'm',
      stream: 'S',
      consumer: 'c',
      operator: 'below',
      threshold: 0,
      duration: '5m',
      channel_ids: ['x'],
      enabled: false,
    },
    'account = "a" name = "n" metric = "m" stream = "S" consumer = "c" operator = "below" threshold = 0 duration = "5m" channels = ["x"] enabled = false',
  ],
  [
    'notification_channel',
    { organization_id: 'o', name: 'n', type: 'email', email: 'e', enabled: false },
    'organization = "o" name = "n" type = "email" email = "e" enabled = false',
  ],
  [
    'mqtt_device',
    { ...A, publish: ['p'], subscribe: ['s'] },
    'account = "a" name = "n" publish = ["p"] subscribe = ["s"]',
  ],
  [
    'snapshot_schedule',
    { account_id: 'a', stream: 'S', every: '24h', keep: 3, include_consumers: false },
    'account = "a" stream = "S" every = "24h" keep = 3 include_consumers = false',
  ],
  [
    'kv_entry',
    { account_id: 'a', bucket: 'b', key: 'k', encoding: 'base64', value: '/w==' },
    'account = "a" bucket = "b" key = "k" value = "base64:/w=="',
  ],
])('writes what is set on a %s', (kind, object, expected) => {
  expect(lines(render(kind, object).resource)).toBe(expected);
});

it('writes only the start and the filters that a consumer uses', () => {
  const consumer = {
    ...A,
    stream_name: 'S',
    opt_start_seq: '5',
    opt_start_time: '2026-11-30T09:00:00Z',
    filter_subject: 'a',
    filter_subjects: ['b'],
  };
  const written = (deliver_policy: string) =>
    render('consumer', { ...consumer, deliver_policy })
      .resource.match(/opt_start_\w+|filter_\w+/g)
      ?.sort();
  expect(['by_start_sequence', 'by_start_time', 'new'].map(written)).toEqual([
    ['filter_subjects', 'opt_start_seq'],
    ['filter_subjects', 'opt_start_time'],
    ['filter_subjects'],
  ]);
});

it('lets bindings and shares refer to their stream and schema', () => {
  const [, , bindings, share] = renderAll([
    { kind: 'stream', object: { account_id: 'a', name: 'S' } },
    { kind: 'schema', object: { account_id: 'a', subject: 'v' } },
    { kind: 'schema_bindings', object: { account_id: 'a', stream: 'S', bindings: [{ filter: 'f', schema: 'v' }] } },
    { kind: 'stream_share', object: { account_id: 'a', stream: 'S', target_public_key: 'K' } },
  ]);
  expect(lines(bindings?.resource)).toMatch(/stream = penstock_stream\.s\.name .*schema = penstock_schema\.v\.name/);
  expect(lines(share?.resource)).toContain('stream = penstock_stream.s.name target_public_key = "K"');
});
