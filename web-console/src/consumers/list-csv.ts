import { api, body } from '../api/client';
import type { ConsumerQuery, ConsumerSummary } from '../api/health';
import { listFile } from '../api/list-file';
import type { Columns } from '../lib/csv';

const COLUMNS: Columns<ConsumerSummary> = {
  stream_name: (consumer) => consumer.stream_name,
  name: (consumer) => consumer.name,
  type: (consumer) => consumer.type,
  durable: (consumer) => consumer.durable,
  ack_policy: (consumer) => consumer.ack_policy,
  filter_subjects: (consumer) => consumer.filter_subjects.join(' '),
  dead_letter_subject: (consumer) => consumer.dead_letter_subject,
  num_pending: (consumer) => consumer.num_pending,
  num_ack_pending: (consumer) => consumer.num_ack_pending,
  num_redelivered: (consumer) => consumer.num_redelivered,
  lag_messages: (consumer) => consumer.lag_messages,
  lag_seconds: ({ lag_seconds }) => (lag_seconds === null ? null : Math.round(lag_seconds)),
  last_delivered_at: (consumer) => consumer.last_delivered_at,
  health: (consumer) => consumer.health.state,
  health_message: (consumer) => consumer.health.message,
};

/** By name, because pages in the order of a changing figure can skip a row. */
export function consumersCsv(account: string, filter: ConsumerQuery) {
  return listFile(
    async (page) =>
      body(
        await api.GET('/v1/accounts/{account}/consumers', {
          params: { path: { account }, query: { ...filter, sort: 'stream_name', ...page } },
        }),
      ),
    COLUMNS,
  );
}
