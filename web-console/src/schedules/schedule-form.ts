import type { ScheduleCreate } from '../api/types';
import { type FormUnit, toDuration } from '../lib/duration';
import { pairsFrom, pairsProblem } from '../lib/pairs';
import { currentClock } from '../lib/prefs';
import { literalProblem, subjectsOverlap } from '../lib/subject';
import { readDuration } from '../lib/typed/duration';
import { andThen, problemOf, type Reading, required, tidy, value, valueOf, wrong } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';

export interface ScheduleForm {
  subject: string;
  target: string;
  when: 'at' | 'every' | 'cron';
  at: string;
  every: string;
  everyUnit: FormUnit;
  cron: string;
  timeZone: string;
  content: 'payload' | 'sample';
  payload: string;
  source: string;
  headers: string;
  ttl: string;
  ttlUnit: FormUnit;
  rollup: boolean;
  replace: boolean;
}

export const EMPTY_SCHEDULE: ScheduleForm = {
  subject: '',
  target: '',
  when: 'at',
  at: '',
  every: '',
  everyUnit: 'minutes',
  cron: '',
  timeZone: '',
  content: 'payload',
  payload: '',
  source: '',
  headers: '',
  ttl: '',
  ttlUnit: 'minutes',
  rollup: false,
  replace: false,
};

const NAMED = /^@(yearly|annually|monthly|weekly|daily|midnight|hourly)$/;

/** Checks the shape; the broker checks the fields. */
function readCron(typed: string): Reading<string> {
  const text = tidy(typed);
  if (NAMED.test(text.toLowerCase())) return value(text.toLowerCase());
  const fields = text === '' ? 0 : text.split(' ').length;
  if (fields === 5) return wrong(`The pattern starts with the seconds: write 0 ${text}.`);
  return fields === 6 ? value(text) : wrong('A pattern has six fields: second, minute, hour, day, month, weekday.');
}

function readSeconds(text: string, unit: FormUnit): Reading<string> {
  return andThen(readDuration(text, unit), (ms) => (ms >= 1_000 ? value(toDuration(ms)) : wrong('At least 1 second.')));
}

function readPattern(form: ScheduleForm): Reading<string> {
  if (form.when === 'cron') return readCron(form.cron);
  if (form.when === 'every') {
    const interval = required(readSeconds(form.every, form.everyUnit), 'An interval is needed.');
    return andThen(interval, (every) => value(`@every ${every}`));
  }
  const clock = currentClock();
  return andThen(required(readTime(form.at, clock), 'A time is needed.'), (time) =>
    Date.parse(time) < clock.now ? wrong(`${tidy(form.at)} has passed.`) : value(`@at ${time}`),
  );
}

/** The zone as its database spells it, since the broker tells capitals from small letters. */
function readZone(typed: string): Reading<string> {
  const text = tidy(typed).replaceAll(' ', '_');
  if (text === '') return { state: 'empty' };
  try {
    const known = new Intl.DateTimeFormat('en', { timeZone: text }).resolvedOptions().timeZone;
    return value(known.toLowerCase() === text.toLowerCase() ? known : text);
  } catch {
    return wrong(`${text} is not a time zone; write it like Europe/Berlin.`);
  }
}

/** Why a message cannot be published on this subject and kept by a stream with these subjects. */
export function keptProblem(subject: string, kept: readonly string[]): string | null {
  const stored = kept.some((filter) => subjectsOverlap(filter, subject));
  return (
    literalProblem(subject) ?? (stored ? null : `${subject} is not among the stream’s subjects: ${kept.join(', ')}.`)
  );
}

export function scheduleErrors(form: ScheduleForm, kept: readonly string[]): Record<string, string> {
  const same = 'It has to differ from the schedule’s own subject.';
  const source = form.source === form.subject || form.source === form.target ? 'It has to be a third subject.' : null;
  const own = Object.keys(pairsFrom(form.headers)).find((name) => /^nats-/i.test(name));
  const reasons = {
    subject: keptProblem(form.subject, kept),
    target: keptProblem(form.target, kept) ?? (form.target === form.subject ? same : null),
    [form.when]: problemOf(readPattern(form)),
    timeZone: form.when === 'cron' ? problemOf(readZone(form.timeZone)) : null,
    source: form.content === 'sample' ? (keptProblem(form.source, kept) ?? source) : null,
    headers: pairsProblem(form.headers) ?? (own ? `${own} is a header of the broker.` : null),
    ttl: problemOf(readSeconds(form.ttl, form.ttlUnit)),
  };
  return Object.fromEntries(Object.entries(reasons).filter((entry): entry is [string, string] => Boolean(entry[1])));
}

export function toSchedule(form: ScheduleForm): ScheduleCreate {
  const zone = form.when === 'cron' ? valueOf(readZone(form.timeZone)) : null;
  const ttl = valueOf(readSeconds(form.ttl, form.ttlUnit));
  const headers = pairsFrom(form.headers);
  return {
    subject: form.subject,
    target: form.target,
    pattern: valueOf(readPattern(form)) ?? '',
    ...(zone ? { time_zone: zone } : {}),
    ...(form.content === 'sample' ? { source: form.source } : { payload: form.payload }),
    ...(Object.keys(headers).length ? { headers } : {}),
    ...(ttl ? { ttl } : {}),
    ...(form.rollup ? { rollup: true } : {}),
    ...(form.replace ? { replace: true } : {}),
  };
}
