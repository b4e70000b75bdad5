import type { RateLimits } from '../api/types';
import { bytes, count } from './format';
import { readRate } from './typed/rate';
import { problemOf, valueOf } from './typed/reading';
import { sizeField } from './typed/size';

export type Rate = keyof RateLimits;
export type RateForm = Record<Rate, string>;

export const RATES: readonly { rate: Rate; label: string }[] = [
  { rate: 'messages', label: 'Messages published' },
  { rate: 'bytes', label: 'Bytes published' },
  { rate: 'api_calls', label: 'JetStream API calls' },
  { rate: 'connects', label: 'New connections' },
];

export const NO_RATES: RateLimits = { messages: -1, bytes: -1, api_calls: -1, connects: -1 };

export function rateText(rate: Rate, amount: number): string {
  return amount < 0 ? 'no limit' : `${rate === 'bytes' ? bytes(amount) : count(amount)}/s`;
}

function fieldText(rate: Rate, amount: number): string {
  if (amount < 0) return '';
  if (rate !== 'bytes') return String(amount);
  const { text, unit } = sizeField(amount, 'B');
  return `${text} ${unit}`;
}

export function toRateForm(limits: RateLimits): RateForm {
  return Object.fromEntries(RATES.map(({ rate }) => [rate, fieldText(rate, limits[rate])])) as RateForm;
}

export function rateProblem(form: RateForm): string | null {
  return RATES.some(({ rate }) => problemOf(readRate(form[rate], rate === 'bytes'))) ? 'A rate is not valid.' : null;
}

/** The rates that differ from `before`. An empty field is -1. */
export function ratesPatch(before: RateLimits, form: RateForm): Partial<RateLimits> {
  const typed = RATES.map(({ rate }) => [rate, valueOf(readRate(form[rate], rate === 'bytes')) ?? -1] as const);
  return Object.fromEntries(typed.filter(([rate, amount]) => amount !== before[rate]));
}
