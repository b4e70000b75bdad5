import { expect, it } from 'vitest';
import { makeConsumer } from '../../testing/seed';
import { originStatus } from '../../testing/troubled';
import { render } from '../terraform/render';
import { consumerAddCommand } from './code-tabs';
import { consumerErrors, EMPTY_CONSUMER, fromConsumer, toConsumer } from '../consumers/consumer-model';
import { lagWords } from '../origins/origin-words';
import { EMPTY_SCHEDULE, scheduleErrors, type ScheduleForm, toSchedule } from '../schedules/schedule-form';
import { EMPTY_SOURCE, fromOrigins, sourceErrors, type SourceForm, toOrigins } from '../origins/source-form';
import { EMPTY_STREAM, streamErrors } from '../streams/stream-form';
import { readIncrement } from './typed/count';

const source = (change: Partial<SourceForm>) => ({ ...EMPTY_SOURCE, name: 'ORDERS', ...change });

it('reads transforms with arrows, CR LF and spaces in functions, and keeps a filter without a destination', () => {
  const typed = source({ transforms: 'a.* -> p.{{partition(3, 1)}}\r\n\r\n b.> \r\n' });
  expect(sourceErrors(typed)).toEqual({});
  expect(toOrigins({ mirror: typed, sources: [] }).mirror?.subject_transforms).toEqual([
    { src: 'a.*', dest: 'p.{{partition(3, 1)}}' },
    { src: 'b.>', dest: '' },
  ]);
  expect(sourceErrors(source({ transforms: 'a.> b.> c.>' })).transforms).toContain('one pair a line');
  expect(sourceErrors(source({ transforms: 'a.> b.>', filter: 'a.x' })).transforms).toBeDefined();
});

it('sends back every field of a source that it has read', () => {
  const sources = [
    {
      name: 'A',
      opt_start_seq: '18446744073709551615',
      filter_subject: 'a.>',
      external: { api: 'x.API', deliver: 'x.D' },
    },
    {
      name: 'B',
      subject_transforms: [{ src: 'b.>', dest: '' }],
      consumer: { name: 'copy', deliver_subject: 'to.copy' },
    },
  ];
  expect(toOrigins(fromOrigins({ sources }))).toEqual({ sources });
});

it('names the setting that rules out counters or schedules', () => {
  const stream = { ...EMPTY_STREAM, name: 'A', subjects: ['a'] };
  expect(streamErrors({ ...stream, allowCounter: true, retention: 'workqueue' }).allowCounter).toContain(
    'Up to limits',
  );
  expect(streamErrors({ ...stream, allowSchedules: true, sources: [source({})] }).allowSchedules).toContain('sources');
  expect(streamErrors({ ...stream, allowSchedules: true, discard: 'new' }).allowSchedules).toContain('Drop the oldest');
});

it('reads a schedule as people type it, or names the fault', () => {
  const form = (change: Partial<ScheduleForm>) => ({ ...EMPTY_SCHEDULE, subject: 's.a', target: 's.b', ...change });
  const errors = (change: Partial<ScheduleForm>) => scheduleErrors(form(change), ['s.>']);
  expect(toSchedule(form({ at: '2127-01-02 09:00 +01:00' })).pattern).toBe('@at 2127-01-02T08:00:00Z');
  expect(toSchedule(form({ when: 'cron', cron: ' 0  30 9 * * 1-5', timeZone: 'america/new york' }))).toMatchObject({
    pattern: '0 30 9 * * 1-5',
    time_zone: 'America/New_York',
  });
  expect(errors({ when: 'cron', cron: '30 9 * * *' })).toEqual({ cron: expect.stringContaining('0 30 9 * * *') });
  expect(errors({ when: 'every', every: '500ms' })).toEqual({ every: 'At least 1 second.' });
  expect(Object.keys(errors({ at: '5 min ago', subject: 's.*', target: 'other' }))).toEqual([
    'subject',
    'target',
    'at',
  ]);
});

it('keeps the sign of an increment, also in the question about its meaning', () => {
  expect(['-1', '+ 2k', '−0'].map(readIncrement)).toMatchObject([{ value: '-1' }, { value: '2000' }, { value: '0' }]);
  expect(readIncrement('-1.000')).toMatchObject({ choices: ['-1,000', '-1'] });
  expect(readIncrement('--1').state).toBe('wrong');
});

it('does not call a stalled origin level', () => {
  expect(lagWords(originStatus('A', { state: 'stalled' }))).toBe('unknown');
  expect(lagWords(originStatus('A'))).toBe('nothing');
});

it('gives dead letters and the key to the CLI as metadata, and to Terraform as attributes', () => {
  const config = toConsumer({ ...EMPTY_CONSUMER, stream: 'A', name: 'w', deadLetters: true, keyToken: '2' });
  expect(toConsumer(fromConsumer(makeConsumer('A', 'w', config)))).toMatchObject(config);
  expect(consumerAddCommand('A', config)).toMatch(/penstock.dead_letter_subject=dead.A.w.*penstock.key_token=2/s);
  const request = consumerAddCommand('A', { ...config, backoff: ['1s'] });
  expect(request).toContain('"metadata":{"penstock.dead_letter_subject":"dead.A.w","penstock.key_token":"2"}');
  expect(request).not.toContain('"key_token"');
  expect(render('consumer', config).resource).toMatch(/dead_letter_subject += "dead.A.w"\n +key_token += 2/);
  expect(
    consumerErrors({ ...EMPTY_CONSUMER, name: 'w', deadLetters: true, deadSubject: 'dead.>' }).deadSubject,
  ).toContain('wildcard');
});
