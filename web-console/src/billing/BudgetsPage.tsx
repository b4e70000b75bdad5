import { IconPlus } from '@tabler/icons-react';
import { useState } from 'react';
import { useBudgets, useSummary } from './api';
import type { Budget } from './billing-types';
import { api } from '../api/client';
import { useProjects } from '../api/resources';
import { BUDGET_ACTIONS } from './model/budget-form';
import { hourText } from './model/calendar';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { FormDialog } from '../ui/FormDialog';
import { StateMark } from '../ui/StateMark';
import { Empty, Note } from '../ui/states';
import { CopyTerraform } from '../ui/Terraform';
import { BudgetBar } from './BudgetBar';
import { BudgetDialog } from './BudgetDialog';
import { BillingHead, BillingRead } from './parts';
import { useChange } from './use-change';
import { useOrg } from './use-org';

function DeleteDialog({ budget, onClose }: { budget: Budget; onClose: () => void }) {
  const { org } = useOrg();
  const { call, run } = useChange(onClose);
  const remove = () =>
    run(budget.id, async () => {
      const params = { path: { org, budget: budget.id }, header: { 'If-Match': budget.etag } };
      await api.DELETE('/v1/orgs/{org}/budgets/{budget}', { params });
      return `Budget ${budget.name} deleted.`;
    });
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={<span className="break">Delete budget {budget.name}</span>}
      act="Delete budget"
      call={call}
      onSubmit={remove}
    >
      <p>Its mails stop{budget.enforced ? ', and its restriction ends' : ''}.</p>
    </FormDialog>
  );
}

function BudgetItem({ budget, onEdit }: { budget: Budget; onEdit: () => void }) {
  const { org, readOnly } = useOrg();
  const project = useProjects(org).data?.find((entry) => entry.id === budget.project_id);
  const { call, run, busy } = useChange();
  const [deleting, setDeleting] = useState(false);
  const action = BUDGET_ACTIONS.find((entry) => entry.value === budget.action);
  const lift = () =>
    run(budget.id, async (header) => {
      await api.POST('/v1/orgs/{org}/budgets/{budget}/actions/lift', {
        params: { path: { org, budget: budget.id }, header },
      });
      return `Budget ${budget.name} is lifted for 24 hours.`;
    });
  return (
    <section className="section budget" aria-label={budget.name}>
      <div className="stack">
        <h2 className="h2 break">{budget.name}</h2>
        <BudgetBar
          budget={budget}
          name={budget.project_id ? `Project ${project?.name ?? budget.project_id}` : 'Whole organisation'}
        />
        {budget.warning ? (
          <Note tone="watch" title="This budget is too low for the plan.">
            <span className="break">{budget.warning}</span>
          </Note>
        ) : null}
      </div>
      <div className="stack">
        <dl className="pairs">
          <dt>When used up</dt>
          <dd>
            {budget.enforced ? (
              <StateMark state="fault" className="wrap-words">
                In force. {action?.means}
              </StateMark>
            ) : (
              action?.label
            )}
            {budget.lifted_until ? `, lifted until ${hourText(budget.lifted_until)} UTC` : null}
          </dd>
          <dt>Mails at</dt>
          <dd>
            {budget.thresholds
              .map((percent) => `${percent}%${budget.fired.includes(percent) ? ' (reached)' : ''}`)
              .join(', ') || 'no percentage'}
          </dd>
          <dt>Mails to</dt>
          <dd>{['owners', 'billing contacts', ...budget.recipients].join(', ')}</dd>
        </dl>
        <div className="line wrap">
          {budget.enforced ? (
            <Button look="primary" blocked={readOnly ?? busy} onClick={() => void lift()}>
              Lift for 24 hours
            </Button>
          ) : null}
          <Button blocked={readOnly} onClick={onEdit}>
            Change
          </Button>
          <CopyTerraform kind="budget" object={{ ...budget, organization_id: org }} what={`budget ${budget.name}`} />
          <Button look="ghost" blocked={readOnly} onClick={() => setDeleting(true)}>
            Delete
          </Button>
        </div>
        {call.error ? <ErrorLine error={call.error} /> : null}
      </div>
      {deleting ? <DeleteDialog budget={budget} onClose={() => setDeleting(false)} /> : null}
    </section>
  );
}

export function BudgetsPage() {
  const { org, readOnly } = useOrg();
  const query = useBudgets(org);
  const summary = useSummary(org).data;
  const [editing, setEditing] = useState<Budget | 'new' | null>(null);
  const create = (
    <Button
      look="primary"
      blocked={readOnly ?? (summary ? null : "This month's costs are not read yet.")}
      onClick={() => setEditing('new')}
    >
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Create budget
    </Button>
  );
  const empty = (
    <Empty title="No budget yet" drawing={false}>
      <p className="ink2">A budget mails you as a month's costs grow, and can stop clients when it is used up.</p>
    </Empty>
  );
  return (
    <>
      <BillingHead
        title="Budgets"
        facts="Each starts again on the first of the month. No budget deletes anything."
        actions={create}
      />
      <BillingRead query={query} what="budgets" empty={empty}>
        {(budgets) =>
          budgets.map((budget) => <BudgetItem key={budget.id} budget={budget} onEdit={() => setEditing(budget)} />)
        }
      </BillingRead>
      {editing && summary ? (
        <BudgetDialog budget={editing === 'new' ? null : editing} summary={summary} onClose={() => setEditing(null)} />
      ) : null}
    </>
  );
}
