import type { Consumer, ConsumerCreate, ConsumerPatch, StreamCreate, StreamPatch } from '../api/types';
import { render, type TerraformKind } from '../terraform/render';
import { archiveMetadata, brokerJson, consumerMetadata, consumerToBroker, streamToBroker } from './broker-json';
import type { CodeTab } from '../ui/Code';
import { FLAG_A_LINE, natsCommand, shell } from './shell';
import { TITLED_CONSUMER_FIELDS, TITLED_STREAM_FIELDS } from './titled-fields';

function flags(pairs: readonly (string | null)[]): string {
  return pairs.filter((pair) => pair !== null).join(FLAG_A_LINE);
}

const limit = (name: string, value: number | undefined) => (value === undefined || value < 0 ? null : `--${name}=${value}`);

/** What the CLI's flags cannot say; the same is then asked of the broker's API itself. */
export function originsBeyondFlags(config: Pick<StreamCreate, 'mirror' | 'sources'>): boolean {
  const rich = (source: NonNullable<StreamCreate['mirror']>) => Object.keys(source).length > 1;
  return (config.mirror !== undefined && rich(config.mirror)) || (config.sources ?? []).some(rich);
}

function brokerRequest(subject: string, config: object): string {
  const json = brokerJson(config);
  // The CLI would run {{…}} as a template.
  return natsCommand('request', [subject, json], [json.includes('{{') ? '--no-templates' : null]);
}

/** The metadata that lets one replica pass in a project whose minimum is higher. */
export function singleReplica(replicas: number | undefined, minReplicas: number): Record<string, string> {
  return replicas === 1 && minReplicas > 1 ? { 'penstock.single_replica': 'true' } : {};
}

/** The CLI ends a metadata key at its first colon or equals sign. */
export const metadataBeyondFlags = (map: Record<string, string> | undefined): boolean => Object.keys(map ?? {}).some((key) => /[:=]/.test(key));

/** The CLI splits a stream's subject at commas. */
const subjectsBeyondFlags = (subjects: readonly string[] = []): boolean => subjects.some((subject) => subject.includes(','));

export const metadataFlags = (map: Record<string, string> | undefined) => Object.entries(map ?? {}).map(([key, value]) => `--metadata=${shell(`${key}=${value}`)}`);

function richFlags(config: StreamCreate): (string | null)[] {
  const { placement, republish, subject_transform: transform, consumer_limits: limits } = config;
  return [
    config.num_replicas && config.num_replicas > 1 ? `--replicas=${config.num_replicas}` : null,
    config.mirror ? `--mirror=${shell(config.mirror.name)}` : null,
    ...(config.sources ?? []).map((source) => `--source=${shell(source.name)}`),
    limit('max-consumers', config.max_consumers),
    config.discard_new_per_subject ? '--discard-per-subject' : null,
    config.allow_msg_ttl ? '--allow-msg-ttl' : null,
    config.subject_delete_marker_ttl ? `--subject-del-markers-ttl=${config.subject_delete_marker_ttl}` : null,
    config.first_seq ? `--first-sequence=${config.first_seq}` : null,
    config.persist_mode === 'async' ? '--persist-mode=async' : null,
    placement?.cluster ? `--cluster=${shell(placement.cluster)}` : null,
    ...(placement?.tags ?? []).map((tag) => `--tag=${shell(tag)}`),
    config.no_ack ? '--no-ack' : null,
    config.mirror_direct ? '--allow-mirror-direct' : null,
    config.allow_atomic ? '--allow-batch' : null,
    config.allow_batched ? '--allow-fast' : null,
    config.allow_msg_counter ? '--allow-counter' : null,
    config.allow_msg_schedules ? '--allow-schedules' : null,
    transform ? `--transform-source=${shell(transform.src || '>')}` : null,
    transform ? `--transform-destination=${shell(transform.dest)}` : null,
    republish ? `--republish-source=${shell(republish.src || '>')}` : null,
    republish ? `--republish-destination=${shell(republish.dest)}` : null,
    republish?.headers_only ? '--republish-headers' : null,
    limits?.inactive_threshold ? `--limit-consumer-inactive=${limits.inactive_threshold}` : null,
    limits?.max_ack_pending ? `--limit-consumer-max-pending=${limits.max_ack_pending}` : null,
    ...metadataFlags(config.metadata),
  ];
}

export function streamAddCommand(stream: StreamCreate, minReplicas = 1): string {
  const metadata = { ...stream.metadata, ...archiveMetadata(stream), ...singleReplica(stream.num_replicas, minReplicas) };
  const config = Object.keys(metadata).length ? { ...stream, metadata } : stream;
  const beyondFlags = originsBeyondFlags(config) || metadataBeyondFlags(metadata) || subjectsBeyondFlags(config.subjects);
  if (beyondFlags || TITLED_STREAM_FIELDS.some(({ name }) => name in config)) return brokerRequest(`$JS.API.STREAM.CREATE.${config.name || 'NAME'}`, streamToBroker(config));
  return natsCommand('stream add', [config.name || 'NAME'], [
    ...(config.subjects ?? []).map((subject) => `--subjects=${shell(subject)}`),
    config.description ? `--description=${shell(config.description)}` : null,
    `--retention=${config.retention === 'workqueue' ? 'work' : (config.retention ?? 'limits')}`,
    `--storage=${config.storage ?? 'file'}`,
    `--discard=${config.discard ?? 'old'}`,
    config.max_age && config.max_age !== '0s' ? `--max-age=${config.max_age}` : null,
    limit('max-bytes', config.max_bytes),
    limit('max-msgs', config.max_msgs),
    limit('max-msgs-per-subject', config.max_msgs_per_subject),
    limit('max-msg-size', config.max_msg_size),
    config.duplicate_window ? `--dupe-window=${config.duplicate_window}` : null,
    config.compression === 's2' ? '--compression=s2' : null,
    // The CLI turns direct get on by default; the API does not.
    config.allow_direct ? '--allow-direct' : '--no-allow-direct',
    config.allow_rollup_hdrs ? '--allow-rollup' : null,
    config.deny_delete ? '--deny-delete' : null,
    config.deny_purge ? '--deny-purge' : null,
    ...richFlags(config),
    '--defaults',
  ], FLAG_A_LINE);
}

/** Works with any API token that has the right; Access, Service accounts makes one. */
export function curl(method: string, path: string, bodyText: string | null, extra: readonly string[] = []): string {
  return flags([
    `curl -X ${method} ${shell(window.location.origin + path)}`,
    '-H "Authorization: Bearer $PENSTOCK_TOKEN"',
    ...extra,
    bodyText === null ? null : `--data ${shell(bodyText)}`,
  ]);
}

/** The resource that makes the same, and the block that takes an existing one over. */
export function terraformTab(kind: TerraformKind, object: object, existing = false): CodeTab {
  const made = render(kind, object);
  return { name: 'Terraform', language: 'hcl', text: existing ? `${made.resource}\n${made.importBlock}` : made.resource };
}

export function streamCreateTabs(account: string, config: StreamCreate, minReplicas: number, existing = false): CodeTab[] {
  const json = JSON.stringify(config, null, 2);
  return [
    { name: 'JSON', language: 'json', text: json },
    { name: 'nats CLI', language: 'shell', text: streamAddCommand(config, minReplicas) },
    terraformTab('stream', { account_id: account, ...config }, existing),
    {
      name: 'curl',
      language: 'shell',
      text: curl('POST', `/v1/accounts/${account}/streams`, json, ["-H 'Content-Type: application/json'"]),
    },
  ];
}

/** Gives the flag that sets a field to a value, or null if the CLI cannot set that value. */
type EditFlag = (value: unknown) => string | null;

/** For a flag that the CLI ignores when its value is empty, zero or negative. */
const onlySets = (name: string): EditFlag => (value) => (!value || value === '0s' || value === -1 ? null : `--${name}=${shell(String(value))}`);

const EDIT_FLAGS: Record<string, EditFlag> = {
  subjects: (value) => {
    const subjects = (value ?? []) as string[];
    return subjectsBeyondFlags(subjects) ? null : subjects.map((subject) => `--subjects=${shell(subject)}`).join(FLAG_A_LINE) || null;
  },
  description: onlySets('description'),
  max_age: (value) => `--max-age=${String(value)}`,
  max_bytes: (value) => `--max-bytes=${String(value)}`,
  max_msgs: (value) => `--max-msgs=${String(value)}`,
  max_msgs_per_subject: (value) => `--max-msgs-per-subject=${String(value)}`,
  max_msg_size: (value) => `--max-msg-size=${String(value)}`,
  discard: (value) => `--discard=${String(value)}`,
  duplicate_window: (value) => `--dupe-window=${String(value ?? '0s')}`,
  compression: (value) => `--compression=${String(value)}`,
  allow_direct: (value) => (value ? '--allow-direct' : '--no-allow-direct'),
  allow_rollup_hdrs: (value) => (value ? '--allow-rollup' : '--no-allow-rollup'),
  deny_delete: (value) => (value ? '--deny-delete' : '--no-deny-delete'),
  deny_purge: (value) => (value ? '--deny-purge' : '--no-deny-purge'),
};

const CONSUMER_EDIT: Record<string, EditFlag> = {
  description: onlySets('description'),
  ack_wait: onlySets('wait'),
  max_deliver: (value) => `--max-deliver=${String(value ?? -1)}`,
  max_ack_pending: onlySets('max-pending'),
  sample_freq: (value) => `--sample=${String(value ?? '0').replace('%', '')}`,
  headers_only: (value) => (value ? '--headers-only' : '--no-headers-only'),
  filter_subjects: (value) => (value as string[]).map((subject) => `--filter=${shell(subject)}`).join(' ') || "--filter=''",
  inactive_threshold: onlySets('inactive-threshold'),
  max_batch: onlySets('max-pull-batch'),
  max_bytes: onlySets('max-pull-bytes'),
  max_expires: onlySets('max-pull-expire'),
  num_replicas: onlySets('replicas'),
};

/** Puts both filter fields into `filter_subjects`, because the CLI has one flag for them. */
function withFilterList(patch: ConsumerPatch): ConsumerPatch {
  const { filter_subject: one, filter_subjects: many, ...others } = patch;
  return one === undefined && many === undefined ? patch : { filter_subjects: one ? [one] : (many ?? []), ...others };
}

/** Flags of an edit, and the fields that the CLI has no flag for. */
function editFlags(known: Record<string, EditFlag>, patch: object): { edits: string[]; rest: string[] } {
  const edits: string[] = [];
  const rest: string[] = [];
  for (const [field, value] of Object.entries(patch)) {
    const flag = known[field]?.(value);
    if (flag) edits.push(flag);
    else rest.push(field);
  }
  return { edits, rest };
}

function editCommand(verb: string, names: string[], { edits, rest }: { edits: string[]; rest: string[] }): string {
  const note = rest.length ? `# ${rest.join(', ')}: no flag of the CLI; send the JSON with curl\n` : '';
  return note + natsCommand(verb, names, edits.length || !rest.length ? [...edits, '--force'] : ['--config=FILE'], FLAG_A_LINE);
}

/** `after` is the stream as it will be: Terraform says what is, not what changes. */
export function streamEditTabs(account: string, name: string, etag: string, patch: StreamPatch, after: StreamCreate & { account_id: string }): CodeTab[] {
  const json = JSON.stringify(patch, null, 2);
  const { edits, rest } = editFlags(EDIT_FLAGS, patch);
  // The CLI turns acknowledgements on in every edit that lacks this flag.
  if (edits.length && after.no_ack) edits.push('--no-ack');
  return [
    { name: 'JSON', language: 'json', text: json },
    { name: 'nats CLI', language: 'shell', text: editCommand('stream edit', [name], { edits, rest }) },
    terraformTab('stream', after),
    {
      name: 'curl',
      language: 'shell',
      text: curl('PATCH', `/v1/accounts/${account}/streams/${encodeURIComponent(name)}`, json, [
        "-H 'Content-Type: application/merge-patch+json'",
        `-H ${shell(`If-Match: ${etag}`)}`,
      ]),
    },
  ];
}

export function consumerEditTabs(account: string, consumer: Consumer, patch: ConsumerPatch, after: object): CodeTab[] {
  const json = JSON.stringify(patch, null, 2);
  const command = consumer.durable_name
    ? editCommand('consumer edit', [consumer.stream_name, consumer.name], editFlags(CONSUMER_EDIT, withFilterList(patch)))
    : '# The CLI edits only durable consumers; send the JSON with curl.';
  return [
    { name: 'JSON', language: 'json', text: json },
    { name: 'nats CLI', language: 'shell', text: command },
    terraformTab('consumer', after),
    {
      name: 'curl',
      language: 'shell',
      text: curl('PATCH', `/v1/accounts/${account}/streams/${encodeURIComponent(consumer.stream_name)}/consumers/${encodeURIComponent(consumer.name)}`, json, [
        "-H 'Content-Type: application/merge-patch+json'",
        `-H ${shell(`If-Match: ${consumer.etag}`)}`,
      ]),
    },
  ];
}

function deliverFlag(config: ConsumerCreate): string {
  switch (config.deliver_policy) {
    case 'by_start_sequence':
      return `--deliver=${config.opt_start_seq ?? '1'}`;
    case 'last_per_subject':
      return '--deliver=subject';
    default:
      return `--deliver=${config.deliver_policy ?? 'all'}`;
  }
}

/**
 * The CLI has no flag for a list of waits or for unlimited pending acks, its --deliver takes an age but no time,
 * and it does not send the groups of --overflow-groups.
 */
function consumerBeyondFlags(config: ConsumerCreate): boolean {
  return (
    Boolean(config.backoff?.length) ||
    config.max_ack_pending === -1 ||
    config.deliver_policy === 'by_start_time' ||
    config.priority_policy === 'overflow' ||
    metadataBeyondFlags(config.metadata)
  );
}

const GROUP_FLAG = { overflow: '', pinned_client: 'pinned-groups', prioritized: 'prioritized-groups', none: '' };

function consumerRichFlags(config: ConsumerCreate): (string | null)[] {
  const group = GROUP_FLAG[config.priority_policy ?? 'none'];
  return [
    config.sample_freq ? `--sample=${config.sample_freq.replace('%', '')}` : null,
    ...(config.inactive_threshold ? [`--inactive-threshold=${config.inactive_threshold}`, '--ephemeral'] : []),
    limit('max-waiting', config.max_waiting),
    limit('max-pull-batch', config.max_batch),
    limit('max-pull-bytes', config.max_bytes),
    config.max_expires ? `--max-pull-expire=${config.max_expires}` : null,
    ...(group ? (config.priority_groups ?? []).map((name) => `--${group}=${shell(name)}`) : []),
    config.priority_timeout ? `--pinned-ttl=${config.priority_timeout}` : null,
    config.deliver_group ? `--deliver-group=${shell(config.deliver_group)}` : null,
    config.flow_control ? '--flow-control' : null,
    config.idle_heartbeat ? `--heartbeat=${config.idle_heartbeat}` : null,
    config.rate_limit_bps ? `--bps=${config.rate_limit_bps}` : null,
    config.num_replicas ? `--replicas=${config.num_replicas}` : null,
    config.mem_storage ? '--memory' : null,
    ...metadataFlags(consumerMetadata(config)),
  ];
}

export function consumerAddCommand(stream: string, config: ConsumerCreate): string {
  if (consumerBeyondFlags(config) || TITLED_CONSUMER_FIELDS.some(({ name }) => name in config)) {
    return brokerRequest(`$JS.API.CONSUMER.CREATE.${stream}.${config.name || 'NAME'}`, { stream_name: stream, config: consumerToBroker(config), action: 'create' });
  }
  const filters = config.filter_subjects ?? (config.filter_subject ? [config.filter_subject] : []);
  return natsCommand('consumer add', [stream, config.name || 'NAME'], [
    config.deliver_subject ? `--target=${shell(config.deliver_subject)}` : '--pull',
    ...filters.map((subject) => `--filter=${shell(subject)}`),
    config.description ? `--description=${shell(config.description)}` : null,
    deliverFlag(config),
    `--ack=${config.ack_policy ?? 'explicit'}`,
    config.ack_wait ? `--wait=${config.ack_wait}` : null,
    limit('max-deliver', config.max_deliver),
    limit('max-pending', config.max_ack_pending),
    `--replay=${config.replay_policy ?? 'instant'}`,
    config.headers_only ? '--headers-only' : null,
    ...consumerRichFlags(config),
    '--defaults',
  ], FLAG_A_LINE);
}

export function consumerCreateTabs(account: string, stream: string, config: ConsumerCreate, existing = false): CodeTab[] {
  const json = JSON.stringify(config, null, 2);
  return [
    { name: 'JSON', language: 'json', text: json },
    { name: 'nats CLI', language: 'shell', text: consumerAddCommand(stream, config) },
    terraformTab('consumer', { account_id: account, stream_name: stream, ...config }, existing),
    {
      name: 'curl',
      language: 'shell',
      text: curl('POST', `/v1/accounts/${account}/streams/${encodeURIComponent(stream)}/consumers`, json, ["-H 'Content-Type: application/json'"]),
    },
  ];
}
