import type { State } from '../ui/StateMark';
import type { components } from '../api/schema';

type Connector = components['schemas']['Connector'];
type ConnectorType = Connector['type'];

export const TYPES: Record<ConnectorType, string> = {
  kafka_in: 'From Kafka',
  kafka_out: 'To Kafka',
  rabbitmq_in: 'From RabbitMQ',
  rabbitmq_out: 'To RabbitMQ',
  webhook_out: 'To a webhook',
};

export const STATES: Record<Connector['status']['state'], { state: State; word: string }> = {
  waiting: { state: 'work', word: 'Waiting' },
  running: { state: 'steady', word: 'Running' },
  retrying: { state: 'watch', word: 'Retrying' },
  stalled: { state: 'fault', word: 'Stalled' },
  paused: { state: 'held', word: 'Paused' },
};

export const CAUSES: Record<NonNullable<Connector['status']['cause']>, string> = {
  name_lookup: 'The host name was not found',
  address_denied: 'Connectors may not reach this address',
  unreachable: 'The host cannot be reached',
  tls: 'The TLS connection failed',
  login: 'The login was refused',
  not_found: 'The topic, queue or exchange was not found',
  permission: 'The login lacks a permission',
  destination: 'The other system answered with an error',
  message: 'A message cannot be copied',
  position_lost: 'The saved position is no longer valid',
  stream: 'The stream cannot be used',
  internal: 'The connector service failed',
};

export const isInbound = (type: ConnectorType): boolean => type.endsWith('_in');

/** The topic, queue, exchange or origin at the other end. */
export function remoteName({ kafka, rabbitmq, webhook }: Connector): string {
  return kafka?.topic || rabbitmq?.queue || rabbitmq?.exchange || webhook?.origin || '(default exchange)';
}

export function guaranteeWords(type: ConnectorType, guarantee: string | null | undefined): string {
  if (type === 'kafka_in') return 'Each record is stored once, in the order of its partition.';
  if (type === 'kafka_out' && guarantee !== 'at_least_once')
    return 'Each message is written once, for readers that use read_committed.';
  return 'Each message arrives at least once. A failure can repeat some.';
}
