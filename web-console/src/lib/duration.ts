import { span } from './format';

// Durations travel as the broker's strings ("72h", "1h30m0s", "250ms").

const UNIT_MS: Record<string, number> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

/** Milliseconds, or null for what is not a duration. */
export function parseDuration(text: string | null | undefined): number | null {
  if (!text) return null;
  if (text === '0') return 0;
  let rest = text;
  let total = 0;
  while (rest) {
    const match = /^(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h)/.exec(rest);
    if (!match) return null;
    const ms = Number(match[1]) * (UNIT_MS[match[2] as string] as number);
    // Rounded to nanoseconds: as binary fractions, 1.1 times 1000 is not 1100.
    total += Number.isInteger(ms) ? ms : Math.round(ms * 1e6) / 1e6;
    rest = rest.slice(match[0].length);
  }
  return total;
}

/** The shortest single-unit form: 86400000 becomes "24h". */
export function toDuration(ms: number): string {
  if (ms === 0) return '0s';
  for (const unit of ['h', 'm', 's', 'ms'] as const) {
    const size = UNIT_MS[unit] as number;
    if (ms % size === 0) return `${ms / size}${unit}`;
  }
  return `${Math.round(ms * 1e6)}ns`;
}

export const FORM_UNITS = ['seconds', 'minutes', 'hours', 'days'] as const;
export type FormUnit = (typeof FORM_UNITS)[number];

const FORM_MS: Record<FormUnit, number> = {
  seconds: 1_000,
  minutes: 60_000,
  hours: 3_600_000,
  days: 86_400_000,
};

/** The largest unit that holds the duration without a fraction; null when even seconds need one. */
export function wholeUnit(ms: number): { value: number; unit: FormUnit } | null {
  const unit = (['days', 'hours', 'minutes', 'seconds'] as const).find((name) => ms >= FORM_MS[name] && ms % FORM_MS[name] === 0);
  if (unit) return { value: ms / FORM_MS[unit], unit };
  return ms === 0 ? { value: 0, unit: 'seconds' } : null;
}

/** A duration with a fraction of a second: "1.5 s", "250 ms", "1500 ns". */
function fractionWords(ms: number): string {
  if (ms > 1_000 && ms % 100 === 0) return `${ms / 1_000} s`;
  return Number.isInteger(ms) ? `${ms} ms` : `${Math.round(ms * 1e6)} ns`;
}

/** In words for a sentence: "30 days", "2 minutes". */
export function durationWords(ms: number): string {
  const found = wholeUnit(ms);
  return found ? `${found.value} ${found.value === 1 ? found.unit.slice(0, -1) : found.unit}` : fractionWords(ms);
}

/** Short and exact, for settings: "7 d", "2 min". */
export function durationShort(text: string | null | undefined): string {
  const ms = parseDuration(text);
  if (ms === null) return '–';
  const found = wholeUnit(ms);
  return found ? `${found.value} ${{ seconds: 's', minutes: 'min', hours: 'h', days: 'd' }[found.unit]}` : fractionWords(ms);
}

/** Rounded, for a time that the broker measured: "65 ms", "4 s", "2 h 5 min". */
export function elapsedShort(text: string): string {
  const ms = parseDuration(text);
  if (ms === null) return '–';
  return ms < 1_000 ? `${Math.max(1, Math.floor(ms))} ms` : span(ms);
}
