import type { UsageSummary } from './billing-types';
import { money } from '../lib/money';
import { Figure } from './parts';

/** Month to date and forecast, as items of a description list. */
export function MonthFigures({ summary }: { summary: UsageSummary }) {
  const text = (amount: number) => money(amount, summary.currency);
  const spread = summary.forecast_low !== summary.forecast_high;
  return (
    <>
      <Figure label="Month to date" value={text(summary.month_to_date)}>
        before tax
      </Figure>
      <Figure label="Forecast" value={text(summary.forecast)}>
        {spread ? `${text(summary.forecast_low)} to ${text(summary.forecast_high)}` : 'for the whole month'}
      </Figure>
    </>
  );
}
