import { expect, it } from 'vitest';
import { EMPTY_SCHEDULE, scheduleErrors, type ScheduleForm, toSchedule } from './schedule-form';

const form = (change: Partial<ScheduleForm>): ScheduleForm => ({
  ...EMPTY_SCHEDULE,
  subject: 'a.own',
  target: 'a.to',
  when: 'every',
  every: '5',
  ...change,
});

it.each<[Partial<ScheduleForm>, object]>([
  [{ payload: 'x', source: 'a.from', timeZone: 'UTC' }, { payload: 'x' }],
  [
    { content: 'sample', payload: 'x', source: 'a.from', rollup: true },
    { source: 'a.from', rollup: true },
  ],
  [
    { headers: 'A=1', ttl: '2', replace: true },
    { payload: '', headers: { A: '1' }, ttl: '2m', replace: true },
  ],
  [
    { when: 'cron', cron: '@Daily', timeZone: 'america/new york' },
    { payload: '', pattern: '@daily', time_zone: 'America/New_York' },
  ],
])('sends %j', (typed, fields) => {
  expect(toSchedule(form(typed))).toEqual({ subject: 'a.own', target: 'a.to', pattern: '@every 5m', ...fields });
});

it.each<[Partial<ScheduleForm>, string[]]>([
  [{ every: '1 s', ttl: '1 s', timeZone: 'Mars' }, []],
  [{ every: '999 ms', ttl: '999 ms' }, ['every', 'ttl']],
  [{ subject: 'b', target: 'a.*' }, ['subject', 'target']],
  [{ target: 'a.own' }, ['target']],
  [{ content: 'sample', source: 'a.from' }, []],
  [{ content: 'sample', source: 'a.own' }, ['source']],
  [{ content: 'sample', source: 'a.to' }, ['source']],
  [{ content: 'sample', source: 'b' }, ['source']],
  [{ headers: 'nats-ttl=1' }, ['headers']],
  [{ when: 'cron', cron: '0 0 0 * * * *', timeZone: 'Mars' }, ['cron', 'timeZone']],
  [{ when: 'at', at: '2020-01-01T00:00:00Z' }, ['at']],
])('finds the faults of %j', (typed, fields) => {
  expect(Object.keys(scheduleErrors(form(typed), ['a.>']))).toEqual(fields);
});
