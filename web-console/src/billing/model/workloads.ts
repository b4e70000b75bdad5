import { readCount } from '../../lib/typed/count';
import { readDuration } from '../../lib/typed/duration';
import { readRate } from '../../lib/typed/rate';
import { allRead, andThen, problemsOf, required, value, valueOf, wrong } from '../../lib/typed/reading';
import { readSize } from '../../lib/typed/size';

/** The text of one workload's fields. */
export type WorkloadForm = Record<
  'rate' | 'size' | 'readers' | 'retention' | 'replicas' | 'archiveAfter' | 'standbys',
  string
>;

export const MOST_WORKLOADS = 20;
const MOST_COUNT = 100_000_000;

export const EXAMPLE_WORKLOAD: WorkloadForm = {
  rate: '2',
  size: '1 KB',
  readers: '2',
  retention: '7 days',
  replicas: '3',
  archiveAfter: '',
  standbys: '',
};

export function readBoundedCount(text: string) {
  return andThen(readCount(text), (count) => (count > MOST_COUNT ? wrong('At most 100 million.') : value(count)));
}

/** Without a retention no stream stores the messages, so the fields of a stream do not apply. */
export function isStored(form: WorkloadForm): boolean {
  return form.retention.trim() !== '';
}

/** Reads the fields, and writes the API's `workload` parameter. */
export function readWorkload(form: WorkloadForm) {
  const ofStream = (text: string) => (isStored(form) ? text : '');
  const read = {
    rate: required(readRate(form.rate, false), 'Enter the messages a second.'),
    size: required(readSize(form.size, 'B'), 'Enter the size of a message.'),
    readers: readBoundedCount(form.readers),
    retention: readDuration(form.retention, 'days'),
    archiveAfter: readDuration(ofStream(form.archiveAfter), 'days'),
    standbys: readBoundedCount(ofStream(form.standbys)),
  };
  const time = (ms: number | null) => (ms === null ? null : `${Math.round(ms)}ms`);
  const retention = time(valueOf(read.retention));
  const stream = {
    retention,
    replicas: form.replicas,
    archive_after: time(valueOf(read.archiveAfter)),
    standbys: valueOf(read.standbys),
  };
  const fields = {
    rate: valueOf(read.rate),
    size: valueOf(read.size),
    readers: valueOf(read.readers) ?? 0,
    ...(retention === null ? {} : stream),
  };
  const parameter = Object.entries(fields)
    .flatMap(([name, given]) => (given === null ? [] : `${name}=${given}`))
    .join(',');
  return { parameter, complete: allRead(read), problems: problemsOf(read) };
}
