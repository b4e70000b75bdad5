import { useState } from 'react';
import { useSubscription } from './api';
import type { Budget, UsageSummary } from './billing-types';
import { api } from '../api/client';
import { useProjects } from '../api/resources';
import { BUDGET_ACTIONS, type BudgetForm, readBudget, toBudgetForm } from './model/budget-form';
import { money } from '../lib/money';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { LinesField, PlainField, SelectField } from '../ui/FormFields';
import { Note } from '../ui/states';
import { MoneyField } from '../ui/TypedFields';
import { useChange } from './use-change';
import { useOrg } from './use-org';

interface Props {
  /** The budget as it was when the dialog opened; null creates one. */
  budget: Budget | null;
  summary: UsageSummary;
  onClose: () => void;
}

/** Warns of a restricting budget for the whole organisation that the plan's fee alone uses up. */
function FeeNote({ org, amount, effect }: { org: string; amount: number; effect?: string }) {
  const plan = useSubscription(org).data?.plan;
  if (!plan || amount > plan.price) return null;
  return (
    <Note tone="watch" title="The plan's fee alone uses up this budget.">
      {plan.name} costs {money(plan.price, plan.currency)} a month, so the budget acts from the first day of every full
      month on this plan. {effect} The fee is still charged.
    </Note>
  );
}

export function BudgetDialog({ budget, summary, onClose }: Props) {
  const { org } = useOrg();
  const { currency } = summary;
  const projects = useProjects(org).data ?? [];
  const { call, run } = useChange(onClose);
  const [form, setForm] = useState(() => toBudgetForm(budget));
  const { problems, body } = readBudget(form, currency);
  const field = (name: Exclude<keyof BudgetForm, 'project' | 'action'>) => ({
    value: form[name],
    onChange: (text: string) => setForm({ ...form, [name]: text }),
    error: (form[name] ? problems[name] : null) ?? call.error?.fieldReasons[name],
  });
  const spent = form.project
    ? (summary.projects.find((entry) => entry.project_id === form.project)?.amount ?? 0)
    : summary.month_to_date;
  const effect = BUDGET_ACTIONS.find((entry) => entry.value === form.action)?.means;

  const save = () =>
    body &&
    run(body, async (header) => {
      if (budget) {
        const params = { path: { org, budget: budget.id }, header: { 'If-Match': budget.etag } };
        await api.PUT('/v1/orgs/{org}/budgets/{budget}', { params, body });
      } else {
        await api.POST('/v1/orgs/{org}/budgets', { params: { path: { org }, header }, body });
      }
      return `Budget ${body.name} ${budget ? 'changed' : 'created'}.`;
    });
  const act = budget ? 'Change budget' : 'Create budget';
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={act}
      lead="For one calendar month, before tax."
      act={act}
      blocked={Object.values(problems)[0]}
      call={call}
      onSubmit={save}
    >
      <PlainField label="Name" {...field('name')} autoFocus />
      <div className="pair stacks">
        <SelectField
          label="Scope"
          value={form.project}
          onChange={(project) => setForm({ ...form, project })}
          options={[
            { value: '', label: 'Whole organisation' },
            ...projects.map(({ id, name }) => ({ value: id, label: `Project ${name}` })),
          ]}
          help={form.project ? "The project's share of the usage charges." : 'The plan and all usage charges.'}
        />
        <MoneyField
          label="Amount"
          currency={currency}
          {...field('amount')}
          help={`${money(spent, currency)} spent this month.`}
        />
      </div>
      <PlainField label="Alert thresholds (%)" optional {...field('thresholds')} />
      <LinesField
        label="More recipients"
        {...field('recipients')}
        help="Addresses, one a line. Owners and billing contacts always get the mails."
      />
      <Choice
        label="Action at 100 %"
        value={form.action}
        options={BUDGET_ACTIONS}
        onChange={(action) => setForm({ ...form, action })}
        help={form.action === 'alert' ? effect : `${effect} Stored messages are kept.`}
      />
      {body && form.action !== 'alert' && spent >= body.amount ? (
        <Note tone="watch" title="This amount is already spent.">
          The budget acts as soon as you save it. {effect}
        </Note>
      ) : null}
      {body && form.action !== 'alert' && !form.project ? (
        <FeeNote org={org} amount={body.amount} effect={effect} />
      ) : null}
    </FormDialog>
  );
}
