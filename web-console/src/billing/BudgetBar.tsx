import type { Budget } from './billing-types';
import { money, percentOf } from '../lib/money';
import { LevelRow } from '../ui/LevelRow';

export function BudgetBar({ budget, name }: { budget: Budget; name: string }) {
  const text = (amount: number) => money(amount, budget.currency);
  return (
    <LevelRow name={name} percent={percentOf(budget.spent, budget.amount)}>
      {text(budget.spent)} of {text(budget.amount)}, forecast {text(budget.forecast)}
      {budget.forecast > budget.amount && budget.spent < budget.amount ? ', which is over it' : ''}
    </LevelRow>
  );
}
