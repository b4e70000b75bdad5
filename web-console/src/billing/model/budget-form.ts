import type { Budget, BudgetAction, BudgetWrite } from '../billing-types';
import { readEmails, readPercentages } from '../../lib/typed/lists';
import { moneyText, readPositiveMoney } from '../../lib/typed/money';
import { EMPTY, problemsOf, required, value, valueOf } from '../../lib/typed/reading';
import { EFFECTS } from './standing';

export const BUDGET_ACTIONS: readonly { value: BudgetAction; label: string; means: string }[] = [
  { value: 'alert', label: 'Alert only', means: 'Clients are not affected.' },
  {
    value: 'throttle',
    label: 'Throttle',
    means: 'Each account publishes at most 100 messages and 100 KiB a second on each node; reading goes on.',
  },
  { value: 'block_growth', label: 'Stop storing', means: EFFECTS.block_growth },
  { value: 'stop_publish', label: 'Stop publishing', means: EFFECTS.stop_publish },
  { value: 'stop_all', label: 'Stop all clients', means: EFFECTS.stop_all },
];

export interface BudgetForm {
  name: string;
  /** Empty for the whole organisation. */
  project: string;
  amount: string;
  thresholds: string;
  action: BudgetAction;
  recipients: string;
}

export function toBudgetForm(budget: Budget | null): BudgetForm {
  if (!budget) return { name: '', project: '', amount: '', thresholds: '50, 80, 100', action: 'alert', recipients: '' };
  return {
    name: budget.name,
    project: budget.project_id ?? '',
    amount: moneyText(budget.amount, budget.currency),
    thresholds: budget.thresholds.join(', '),
    action: budget.action,
    recipients: budget.recipients.join('\n'),
  };
}

/** The problems of the form by field, and the body of the call once there are none. */
export function readBudget(form: BudgetForm, currency: string) {
  const name = form.name.trim();
  const readings = {
    name: required(name ? value(name) : EMPTY, 'A name is needed.'),
    amount: readPositiveMoney(form.amount, currency),
    thresholds: readPercentages(form.thresholds),
    recipients: readEmails(form.recipients),
  };
  const problems = problemsOf(readings);
  const body: BudgetWrite = {
    name,
    project_id: form.project || null,
    amount: valueOf(readings.amount) ?? 0,
    thresholds: valueOf(readings.thresholds) ?? [],
    action: form.action,
    recipients: valueOf(readings.recipients) ?? [],
  };
  return { problems, body: Object.keys(problems).length === 0 ? body : null };
}
