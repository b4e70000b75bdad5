import type { MetricHistory } from '../history/api';
import { plural, rate, span } from '../lib/format';
import type { Connector } from './api';

const RECENT_STEPS = 5;
/** A lag that the connector copies within this time is ordinary. */
const ORDINARY_SECONDS = 10;
const MAX_CONCURRENCY = 16;

const recent = (history: MetricHistory | undefined, metric: string) =>
  history?.metrics[metric]?.mean.slice(-RECENT_STEPS).filter((value) => value !== null) ?? [];

/** Why messages wait, or null when few or none do. `history` must end now. */
export function whyBehind({ status, paused, webhook }: Connector, history: MetricHistory | undefined): string | null {
  if (paused) return 'It is paused, so messages wait until you resume it.';
  if (!status.lag) return null;
  const behind = `It is ${plural(status.lag, 'message')} behind`;
  if (status.state !== 'running') return `${behind} because it is ${status.state}.`;

  const [lags, rates] = [recent(history, 'lag_messages'), recent(history, 'acks')];
  if (!history || lags.length < 2 || rates.length === 0) return null;
  const copies = rates.reduce((sum, value) => sum + value) / rates.length;
  if (status.lag <= copies * ORDINARY_SECONDS || !lags.at(-1)) return null;
  const growth = ((lags.at(-1) ?? 0) - (lags[0] ?? 0)) / ((lags.length - 1) * history.step_seconds);
  if (growth < 0) return `${behind} and catching up, which takes about ${span((status.lag / -growth) * 1000)} more.`;
  const remedy =
    webhook && webhook.concurrency < MAX_CONCURRENCY
      ? ' Make the receiver faster, or allow more concurrent requests.'
      : '';
  return `${behind}: about ${rate(copies + growth)} arrive, and it copies ${rate(copies)}.${remedy}`;
}
