import { expect, it } from 'vitest';
import { RULE } from '../../testing/responses/advisor';
import type { Rule } from './api';
import { conditionWords, readRule, toRuleForm } from './rule-form';

it.each<Partial<Rule>>([
  {},
  { metric: 'stream_bytes', consumer: null, threshold: 1_073_741_825 },
  { metric: 'stream_bytes', consumer: null, threshold: 500_000_000, operator: 'below' },
  { metric: 'storage_bytes', stream: null, consumer: null, threshold: null, threshold_percent: 80 },
  { metric: 'consumer_lag_seconds', threshold: 5_430 },
  { metric: null, threshold: null, findings: ['redelivery_storm'], duration: '0s' },
])('saving an untouched form changes nothing: %o', (fields) => {
  const rule = { ...RULE, ...fields };
  const { problems, body } = readRule(toRuleForm(rule));
  expect(Object.values(problems).filter(Boolean)).toEqual([]);
  expect(rule).toMatchObject(body);
});

it('reads units, and drops the stream of a metric of the account', () => {
  const { body } = readRule({ ...toRuleForm(RULE), metric: 'storage_bytes', threshold: '1,5 GB', duration: '90 s' });
  expect(body).toMatchObject({ threshold: 1_500_000_000, stream: null, consumer: null });
});

it.each<[Partial<Rule>, string]>([
  [{}, 'Consumer lag in messages above 1,000 in ORDERS / billing-worker for 5 minutes'],
  [{ metric: 'consumer_lag_seconds', threshold: 120, operator: 'below' }, 'in time below 2 minutes'],
  [{ metric: 'stream_bytes', threshold: null, threshold_percent: 80 }, 'above 80 % of the limit'],
  [{ metric: null }, 'Any warning or critical finding'],
  [{ metric: null, findings: ['no_byte_limit', 'consumer_stuck'] }, 'No byte limit; Stuck consumer'],
  [{ metric: null, findings: ['no_byte_limit', 'consumer_stuck', 'stream_full'] }, '3 kinds of finding'],
])('says the condition of %j', (fields, words) => {
  expect(conditionWords({ ...RULE, ...fields })).toContain(words);
});

it('needs a name and whole seconds', () => {
  const { problems } = readRule({
    ...toRuleForm(RULE),
    name: ' ',
    metric: 'consumer_lag_seconds',
    threshold: '1500 ms',
  });
  expect(problems).toEqual({ name: 'A name is needed.', threshold: 'Give whole seconds.' });
});
