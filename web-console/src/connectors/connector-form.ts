import type { ApiError } from '../api/error';
import { changesOf } from '../lib/changes';
import { toDuration } from '../lib/duration';
import { literalProblem, nameProblem, subjectProblem } from '../lib/subject';
import { readCount } from '../lib/typed/count';
import { readDuration, readDurations } from '../lib/typed/duration';
import { problemOf, problemsOf, valueOf } from '../lib/typed/reading';
import { readSize } from '../lib/typed/size';
import type { Connector, ConnectorCreate, ConnectorPatch, ConnectorType } from './api';
import { isInbound } from './words';

type Kafka = NonNullable<Connector['kafka']>;

/** A field has the last part of its name in the API, so that the server's reasons find it. */
export const EMPTY_CONNECTOR = {
  name: '',
  type: 'kafka_in' as ConnectorType,
  /** Empty for an inbound connector that gets `new_stream`. */
  stream: '',
  new_stream: '',
  start: 'all' as Connector['start'],
  on_error: 'stall' as Connector['on_error'],
  dead_letter_subject: '',
  subject_prefix: '',
  filter_subjects: [] as string[],
  hosts: '',
  tls: 'auto' as 'auto' | 'on' | 'off',
  ca: '',
  certificate: '',
  tls_key: '',
  username: '',
  password: '',
  topic: '',
  sasl_mechanism: 'PLAIN' as NonNullable<Kafka['sasl_mechanism']>,
  key: '',
  guarantee: 'exactly_once' as NonNullable<Kafka['guarantee']>,
  max_request_bytes: '',
  vhost: '',
  queue: '',
  exchange: '',
  routing_key: '',
  deduplicate: false,
  url: '',
  concurrency: '1',
  content_type: '',
  max_attempts: '',
  retry_delays: '',
  timeout: '',
  authorization: '',
  remove_authorization: false,
  signing_secret: '',
  second_signing_secret: '',
  remove_second_signing_secret: false,
};

export type ConnectorForm = typeof EMPTY_CONNECTOR;
type Errors = Partial<Record<keyof ConnectorForm, string | null>>;

export function formOf(connector: Connector): ConnectorForm {
  const { kafka, rabbitmq, tls, webhook } = connector;
  const stored = Object.entries({ ...connector, ...tls, ...kafka, ...rabbitmq });
  return {
    ...EMPTY_CONNECTOR,
    ...Object.fromEntries(stored.filter(([field, value]) => field in EMPTY_CONNECTOR && value != null)),
    hosts: (kafka?.bootstrap_servers ?? rabbitmq?.hosts ?? []).join('\n'),
    tls: tls.enabled ? 'on' : 'off',
    max_request_bytes: String(kafka?.max_request_bytes ?? ''),
    content_type: webhook?.content_type ?? '',
    concurrency: String(webhook?.concurrency ?? 1),
    max_attempts: String(webhook?.max_attempts ?? ''),
    retry_delays: webhook?.retry_delays.join(' ') ?? '',
    timeout: webhook?.timeout ?? '',
  };
}

const given = (text: string) => text.trim() || undefined;
const requestSize = (form: ConnectorForm) => readSize(form.max_request_bytes, 'B');

/** Whether later messages pass a failed one, so that attempts and delays apply. */
export const retriesEach = (onError: Connector['on_error'], concurrency: number): boolean =>
  onError === 'dead_letter' && concurrency > 1;

/** A hidden field reads as empty. */
function readCalls(form: ConnectorForm) {
  const each = retriesEach(form.on_error, Number(form.concurrency));
  return {
    max_attempts: readCount(each ? form.max_attempts : ''),
    retry_delays: readDurations(each ? form.retry_delays : ''),
    timeout: readDuration(form.timeout, 'seconds'),
  };
}

function callsOf(form: ConnectorForm) {
  const read = readCalls(form);
  const timeout = valueOf(read.timeout);
  return {
    max_attempts: valueOf(read.max_attempts) ?? undefined,
    retry_delays: valueOf(read.retry_delays)?.map(toDuration),
    timeout: timeout === null ? undefined : toDuration(timeout),
  };
}

/** People also write a prefix as `orders.` or `orders.>`. */
export const prefixOf = (form: ConnectorForm): string => form.subject_prefix.replace(/\.[>*]?$/, '');

/** The prefix below which a stream stores subjects, if it has one. */
export function suggestedPrefix(subjects: readonly string[]): string {
  return subjects.find((subject) => /^[^*>]+\.[>*]$/.test(subject))?.slice(0, -2) ?? '';
}

function remoteOf(form: ConnectorForm): Pick<ConnectorCreate, 'kafka' | 'rabbitmq' | 'webhook'> {
  // The server splits a pasted list and reads its schemes.
  const hosts = [form.hosts.trim()];
  const username = given(form.username);
  const kafka = {
    bootstrap_servers: hosts,
    topic: form.topic,
    username,
    sasl_mechanism: username ? form.sasl_mechanism : undefined,
  };
  const rabbitmq = { hosts, username, vhost: given(form.vhost) };
  switch (form.type) {
    case 'kafka_in':
      return { kafka };
    case 'kafka_out':
      return {
        kafka: {
          ...kafka,
          key: given(form.key),
          guarantee: form.guarantee,
          max_request_bytes: valueOf(requestSize(form)) ?? undefined,
        },
      };
    case 'rabbitmq_in':
      return { rabbitmq: { ...rabbitmq, queue: form.queue, deduplicate: form.deduplicate } };
    case 'rabbitmq_out':
      return { rabbitmq: { ...rabbitmq, exchange: given(form.exchange), routing_key: given(form.routing_key) } };
    case 'webhook_out':
      return {
        webhook: {
          url: given(form.url),
          concurrency: Number(form.concurrency),
          content_type: given(form.content_type),
          ...callsOf(form),
        },
      };
  }
}

/** The request for a form. It leaves out what was typed into fields that are now hidden. */
export function toConnector(form: ConnectorForm): ConnectorCreate {
  const webhook = form.type === 'webhook_out';
  const pem = (text: string) => (webhook || form.tls !== 'off' ? given(text) : undefined);
  return {
    name: form.name.trim(),
    type: form.type,
    stream: form.stream || form.new_stream,
    start: form.type === 'rabbitmq_in' ? 'all' : form.start,
    on_error: form.on_error,
    dead_letter_subject: form.on_error === 'dead_letter' ? form.dead_letter_subject : undefined,
    ...(isInbound(form.type) ? { subject_prefix: prefixOf(form) } : { filter_subjects: form.filter_subjects }),
    ...remoteOf(form),
    tls: {
      enabled: webhook || form.tls === 'auto' ? undefined : form.tls === 'on',
      ca: pem(form.ca),
      certificate: pem(form.certificate),
    },
    secrets: {
      tls_key: pem(form.tls_key),
      ...(webhook
        ? {
            authorization: given(form.authorization),
            signing_secret: given(form.signing_secret),
            second_signing_secret: given(form.second_signing_secret),
          }
        : { password: form.password || undefined }),
    },
  };
}

const isObject = (value: unknown): value is object => value instanceof Object && !Array.isArray(value);

function mergePatch(before: object, after: object): object {
  return Object.fromEntries(
    changesOf(before, after).map(({ field, from, to }) => [
      field,
      isObject(from) && isObject(to) ? mergePatch(from, to) : to,
    ]),
  );
}

/** The changed fields. An empty secret stays stored, unless its user name or certificate is removed. */
export function toPatch(connector: Connector, form: ConnectorForm): ConnectorPatch {
  const after = toConnector(form);
  const unused: Record<string, boolean> = {
    password: !form.username && !form.password && !form.hosts.includes('@'),
    tls_key: !after.tls?.certificate,
    authorization: form.remove_authorization,
    second_signing_secret: form.remove_second_signing_secret,
  };
  const removed = connector.secrets_set.filter((secret) => unused[secret]).map((secret) => [secret, null]);
  return mergePatch(toConnector(formOf(connector)), {
    ...after,
    secrets: { ...after.secrets, ...Object.fromEntries(removed) },
  });
}

export function formErrors(form: ConnectorForm, editing: boolean): Errors {
  const needed = (text: string, what: string) => (text.trim() ? null : `${what} is needed.`);
  const errors: Errors = { name: needed(form.name, 'A name') };
  if (form.type !== 'webhook_out') errors.hosts = needed(form.hosts, 'A host');
  else if (!editing) errors.url = needed(form.url, 'A URL');
  if (form.type === 'webhook_out') Object.assign(errors, problemsOf(readCalls(form)));
  if (form.type.startsWith('kafka')) errors.topic = needed(form.topic, 'A topic');
  if (form.type === 'kafka_out') errors.max_request_bytes = problemOf(requestSize(form));
  if (form.type === 'rabbitmq_in') errors.queue = needed(form.queue, 'A queue');
  if (form.on_error === 'dead_letter') errors.dead_letter_subject = literalProblem(form.dead_letter_subject);
  if (isInbound(form.type)) {
    errors.subject_prefix = needed(form.subject_prefix, 'A prefix') ?? literalProblem(prefixOf(form));
    if (!form.stream) errors.new_stream = nameProblem(form.new_stream);
  } else {
    errors.stream = needed(form.stream, 'A stream');
    errors.filter_subjects = form.filter_subjects.map(subjectProblem).find(Boolean);
  }
  return errors;
}

/** The server's reasons by the form's field. */
export function serverErrors(error: ApiError): Errors {
  const fieldOf = (path: string) => path.replace(/\[.*/, '').replace(/.*\./, '').replace('bootstrap_servers', 'hosts');
  return Object.fromEntries(Object.entries(error.fieldReasons).map(([path, reason]) => [fieldOf(path), reason]));
}
