import { api, body, newIdempotencyKey } from '../api/client';
import { asApiError } from '../api/error';
import { withManaged } from '../api/field';
import { CONSUMER_FIELDS, STREAM_FIELDS } from '../api/fields.gen';
import type { Consumer, ConsumerPatch, Stream } from '../api/types';
import { QUEUE_DESCRIPTION, type QueuePlan, WORKER } from './queue-form';

const STREAM = '/v1/accounts/{account}/streams/{stream}';
const CONSUMER = `${STREAM}/consumers/{consumer}` as const;
const MERGE = { 'Content-Type': 'application/merge-patch+json' };

const fresh = () => ({ 'Idempotency-Key': newIdempotencyKey() });

/**
 * - `created`: the queue is whole and has the plan's settings.
 * - `exists`: it was whole before, and was left as it is.
 * - `taken`: the name is that of another stream.
 */
export type Outcome = 'created' | 'exists' | 'taken';

async function ifThere<T>(read: () => Promise<T>): Promise<T | null> {
  try {
    return await read();
  } catch (failure) {
    if (asApiError(failure).status === 404) return null;
    throw failure;
  }
}

function fits(stream: Stream, plan: QueuePlan): boolean {
  const { subjects, max_bytes, num_replicas } = plan.stream;
  return (
    stream.subjects.join() === subjects.join() && stream.max_bytes === max_bytes && stream.num_replicas === num_replicas
  );
}

async function putStream(account: string, plan: QueuePlan, there: Stream | null): Promise<void> {
  if (!there) {
    await api.POST('/v1/accounts/{account}/streams', {
      params: { path: { account }, header: fresh() },
      body: withManaged(plan.stream, STREAM_FIELDS, {}),
    });
  } else if (!fits(there, plan)) {
    const { subjects, max_bytes, num_replicas } = plan.stream;
    await api.PATCH(STREAM, {
      params: { path: { account, stream: there.name }, header: { 'If-Match': there.etag } },
      body: { subjects, max_bytes, num_replicas },
      headers: MERGE,
    });
  }
}

async function putConsumer(account: string, plan: QueuePlan, there: Consumer | null): Promise<void> {
  const path = { account, stream: plan.stream.name };
  if (!there) {
    await api.POST(`${STREAM}/consumers`, {
      params: { path, header: fresh() },
      body: withManaged(plan.consumer, CONSUMER_FIELDS, {}),
    });
    return;
  }
  const { key_token, key_limit = null, hold = null, nak_delay = null } = plan.consumer;
  await api.PATCH(CONSUMER, {
    params: { path: { ...path, consumer: WORKER }, header: { 'If-Match': there.etag } },
    body: { key_token, key_limit, hold, nak_delay } as ConsumerPatch,
    headers: MERGE,
  });
}

/** Makes the stream, the consumer and the dead letters. It first reads which of them exist, so a failed run can be repeated. */
export async function createQueue(account: string, plan: QueuePlan): Promise<Outcome> {
  const path = { account, stream: plan.stream.name };
  const worker = { ...path, consumer: WORKER };
  const stream = await ifThere(async () => body(await api.GET(STREAM, { params: { path } })));
  if (stream && (stream.description !== QUEUE_DESCRIPTION || stream.retention !== 'workqueue')) return 'taken';
  const consumer = stream && (await ifThere(async () => body(await api.GET(CONSUMER, { params: { path: worker } }))));
  if (consumer?.dead_letter_subject) return 'exists';
  // Other subjects or a lower limit could lose jobs, and another consumer's jobs are not this form's to take.
  const used = stream && stream.state.last_seq !== '0' && !fits(stream, plan);
  if (used || (stream && stream.state.consumer_count > (consumer ? 1 : 0))) return 'taken';
  await putStream(account, plan, stream);
  await putConsumer(account, plan, consumer);
  await api.POST(`${CONSUMER}/actions/set-up-dead-letters`, {
    params: { path: worker, header: fresh() },
    body: { max_deliver: plan.attempts },
  });
  return 'created';
}
