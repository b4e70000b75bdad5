import { expect, it } from 'vitest';
import { ACCOUNT_API, renderOrders } from '../../testing/render-app';
import { makeConsumer, makeStream } from '../../testing/seed';
import { expectBlocked, expectSent, fill, press, see } from '../../testing/steps';
import { queueErrors, toPlan, USUAL_QUEUE } from './queue-form';

const FORM = '/consumers/~job-queue';
const JOBS = `${ACCOUNT_API}/streams/JOBS`;
const SET_UP = `POST ${JOBS}/consumers/worker/actions/set-up-dead-letters`;
const like = (fields: Record<string, unknown>) => expect.objectContaining(fields) as unknown;

it('makes a fair queue with retries and dead letters from its defaults, and shows how to use it', async () => {
  const { api } = renderOrders('/consumers');
  await press('Create job queue');
  await see('What this will do');
  await press('Create job queue');
  await see('Job queue JOBS is ready');
  const stream = { subjects: ['jobs.>'], retention: 'workqueue', discard: 'new', max_bytes: 256 * 2 ** 20 };
  await expectSent(api, `POST ${ACCOUNT_API}/streams`, like(stream));
  const consumer = { name: 'worker', key_token: 2, key_limit: 3, hold: '15m', nak_delay: ['10s', '1m', '5m', '15m'] };
  await expectSent(api, `POST ${JOBS}/consumers`, like(consumer));
  await expectSent(api, SET_UP, { max_deliver: 5 });
  await see('jobs.acme.resize', 'pre');
  await see('nats consumer next --ack JOBS worker');
});

it('finishes a half-made queue with what the form says by then', async () => {
  const { api, state } = renderOrders(FORM);
  let down = true;
  api.refuse('POST', /set-up-dead-letters$/, 503, 'unavailable', 'The broker did not answer.', () => down);
  await press('Create job queue');
  await see('The broker did not answer.');
  const made = state.streams.get('JOBS');
  expect(made?.consumers.get('worker')?.max_deliver).toBe(-1);
  down = false;
  api.writes.length = 0;
  await fill(/^Maximum size/, '64');
  await fill(/^Jobs of a customer/, '');
  await press('Create job queue');
  await see('Job queue JOBS is ready');
  expect(api.writes).toMatchObject([
    { method: 'PATCH', address: JOBS, body: { max_bytes: 64 * 2 ** 20 } },
    { method: 'PATCH', body: { key_limit: null } },
    { method: 'POST', body: { max_deliver: 5 } },
  ]);
});

it.each([
  ['another stream', {}, 0, false],
  ['a whole queue', { description: 'Job queue' }, 0, true],
  ['a half-made queue with jobs and other settings', { description: 'Job queue' }, 7, false],
])('leaves %s alone', async (_, fields, lastSeq, whole) => {
  const { api, state } = renderOrders(FORM);
  const entry = Object.assign(makeStream('JOBS', ['jobs.>'], { retention: 'workqueue', ...fields }), { lastSeq });
  if (whole) entry.consumers.set('worker', makeConsumer('JOBS', 'worker', { dead_letter_subject: 'dead.JOBS.worker' }));
  state.streams.set('JOBS', entry);
  await press('Create job queue');
  await see('JOBS exists already');
  expect(api.writes).toEqual([]);
});

it('is not sent without a number of attempts', async () => {
  renderOrders(FORM);
  await fill('Attempts', '');
  await press('Create job queue');
  await expectBlocked('Create job queue');
});

it('takes the token after the prefix as the key', () => {
  const plan = toPlan({ ...USUAL_QUEUE, prefix: 'eu.jobs' }, false);
  expect([plan.stream.subjects, plan.consumer.key_token]).toEqual([['eu.jobs.>'], 3]);
  expect(Object.keys(queueErrors({ ...USUAL_QUEUE, prefix: 'jobs.*', name: 'a.b' }))).toEqual(['name', 'prefix']);
});
