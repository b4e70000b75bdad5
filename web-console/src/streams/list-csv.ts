import { api, body } from '../api/client';
import type { StreamQuery, StreamSummary } from '../api/health';
import { listFile } from '../api/list-file';
import type { Columns } from '../lib/csv';

const COLUMNS: Columns<StreamSummary> = {
  name: (stream) => stream.name,
  subjects: (stream) => stream.subjects.join(' '),
  subject_count: (stream) => stream.subject_count,
  mirror_of: (stream) => stream.mirror_of,
  retention: (stream) => stream.retention,
  num_replicas: (stream) => stream.num_replicas,
  max_age: (stream) => stream.max_age,
  max_bytes: (stream) => stream.max_bytes,
  max_msgs: (stream) => stream.max_msgs,
  messages: (stream) => stream.messages,
  bytes: (stream) => stream.bytes,
  consumer_count: (stream) => stream.consumer_count,
  lag_messages: (stream) => stream.lag_messages,
  last_time: (stream) => stream.last_time,
  health: (stream) => stream.health.state,
  health_message: (stream) => stream.health.message,
};

/** By name, because pages in the order of a changing figure can skip a row. */
export function streamsCsv(account: string, filter: StreamQuery) {
  return listFile(
    async (page) =>
      body(
        await api.GET('/v1/accounts/{account}/stream-summaries', {
          params: { path: { account }, query: { ...filter, sort: 'name', ...page } },
        }),
      ),
    COLUMNS,
  );
}
