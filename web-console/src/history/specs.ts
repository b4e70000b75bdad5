import type { Account, Consumer, Stream } from '../api/types';
import { jetStream } from '../lib/account-words';
import { bytes, count, rate, span } from '../lib/format';

export interface LineSpec {
  metric: string;
  label: string;
  /** Lines differ in their stroke as well as in colour. */
  look: 'filled' | 'dashed' | 'warning';
}

export interface ChartSpec {
  title: string;
  lines: readonly LineSpec[];
  show: (value: number) => string;
  /** Whether the axis has ticks that are round in binary units. */
  binary?: boolean;
  /** Zero or less is no limit. */
  limit?: number | undefined;
}

const amount = (value: number) =>
  value < 10 && !Number.isInteger(value) ? value.toFixed(1) : count(Math.round(value));
const size = (value: number) => bytes(Math.round(value));
const sizeRate = (value: number) => `${size(value)}/s`;
const age = (seconds: number) => (seconds > 0 && seconds < 10 ? `${seconds.toFixed(1)} s` : span(seconds * 1000));

const one = (metric: string, label: string): LineSpec[] => [{ metric, label, look: 'filled' }];

const inAndOut = (what: string, labels = ['in', 'out']): LineSpec[] => [
  { metric: `${what}_in`, label: labels[0] ?? '', look: 'filled' },
  { metric: `${what}_out`, label: labels[1] ?? '', look: 'dashed' },
];

const REDELIVERED: LineSpec = { metric: 'redeliveries', label: 'redelivered', look: 'warning' };
const REDELIVERIES: ChartSpec = { title: 'Redeliveries per second', lines: [REDELIVERED], show: rate };

const lag = (label: string): ChartSpec[] => [
  { title: 'Lag in messages', lines: one('lag_messages', label), show: amount },
  { title: 'Lag in time', lines: one('lag_seconds', label), show: age },
];

export function trafficChart(account: Account | undefined): ChartSpec {
  const limit = account?.effective_rate_limits.messages;
  return { title: 'Messages per second', lines: inAndOut('messages'), show: rate, limit };
}

export function accountCharts(account: Account): ChartSpec[] {
  const stored = jetStream(account);
  return [
    trafficChart(account),
    {
      title: 'Bytes per second',
      lines: inAndOut('bytes'),
      show: sizeRate,
      binary: true,
      limit: account.effective_rate_limits.bytes,
    },
    { title: 'Connections', lines: one('connections', 'open'), show: amount, limit: account.limits.connections },
    {
      title: 'File storage',
      lines: one('storage_bytes', 'used'),
      show: size,
      binary: true,
      limit: stored.storage_bytes,
    },
    {
      title: 'Memory storage',
      lines: one('memory_bytes', 'used'),
      show: size,
      binary: true,
      limit: stored.memory_bytes,
    },
    REDELIVERIES,
    ...lag('slowest consumer'),
  ];
}

export function streamCharts(stream: Stream | undefined): ChartSpec[] {
  return [
    { title: 'Messages per second', lines: inAndOut('messages', ['stored', 'delivered']), show: rate },
    REDELIVERIES,
    { title: 'Size', lines: one('storage_bytes', 'stored'), show: size, binary: true, limit: stream?.max_bytes },
    { title: 'Messages kept', lines: one('messages', 'kept'), show: amount, limit: stream?.max_msgs },
    ...lag('slowest consumer'),
  ];
}

export function consumerCharts(consumer: Consumer): ChartSpec[] {
  const acked: LineSpec = { metric: 'acks', label: 'acked', look: 'dashed' };
  return [
    { title: 'Deliveries per second', lines: [...one('messages_out', 'delivered'), acked, REDELIVERED], show: rate },
    { title: 'Unacknowledged', lines: one('ack_pending', 'out'), show: amount, limit: consumer.max_ack_pending },
    ...lag('behind'),
  ];
}
