import { useParams } from '@tanstack/react-router';
import { useState } from 'react';
import type { TenantDetail } from '../billing/billing-types';
import { useTenant } from './api';
import { dayText } from '../billing/model/calendar';
import { TAX_STATUS } from '../billing/model/profile';
import { EFFECTS, STATES } from '../billing/model/standing';
import { money } from '../lib/money';
import { Button } from '../ui/Button';
import { Copyable } from '../ui/Copyable';
import { PageHead, Section } from '../ui/Page';
import { BillingRead } from '../billing/parts';
import { StandingMark } from './parts';
import { StaffAudit } from './StaffAuditPage';
import { TenantCredits } from './TenantCredits';
import { AssignPlanDialog, RestoreDialog, SuspendDialog, VerifyTaxIdDialog } from './TenantDialogs';
import { TenantInvoices } from './TenantInvoices';
import { TenantLimits } from './TenantLimits';

const DIALOGS = { suspend: SuspendDialog, restore: RestoreDialog, plan: AssignPlanDialog, tax: VerifyTaxIdDialog };

function Facts({
  detail: { tenant, tax_id: taxId, tax_status: taxStatus },
  onVerify,
}: {
  detail: TenantDetail;
  onVerify: () => void;
}) {
  const { standing, currency } = tenant;
  return (
    <dl className="pairs" style={{ marginBottom: 22, alignItems: 'baseline' }}>
      <dt>State</dt>
      <dd>
        <StandingMark standing={standing} /> {standing.since ? `Since ${dayText(standing.since)}. ` : ''}
        {EFFECTS[standing.restriction]}{' '}
        {standing.next_state && standing.next_state_at
          ? `${STATES[standing.next_state].word} from ${dayText(standing.next_state_at)}.`
          : ''}
      </dd>
      <dt>Plan</dt>
      <dd>
        {tenant.plan.name}, version {tenant.plan.version}
      </dd>
      <dt>This month</dt>
      <dd>{money(tenant.month_to_date, currency)}</dd>
      <dt>To pay</dt>
      <dd>{money(tenant.balance_due, currency)}</dd>
      <dt>Owners</dt>
      <dd>{tenant.owner_emails.join(', ')}</dd>
      <dt>Tax ID</dt>
      <dd className="line wrap">
        {taxId ? <span className="mono">{taxId}</span> : 'none'} {TAX_STATUS[taxStatus]}
        {taxStatus === 'unverified' ? (
          <Button size="compact" onClick={onVerify}>
            Mark as valid
          </Button>
        ) : null}
      </dd>
      <dt>Id</dt>
      <dd>
        <Copyable text={tenant.id} what="organisation id" />
      </dd>
    </dl>
  );
}

function Tenant({ detail }: { detail: TenantDetail }) {
  const { tenant } = detail;
  const [dialog, setDialog] = useState<keyof typeof DIALOGS | null>(null);
  const Dialog = dialog && DIALOGS[dialog];
  const byStaff = ['abuse', 'legal', 'other'].includes(tenant.standing.reason ?? '');
  const actions = (
    <>
      <Button onClick={() => setDialog('plan')}>Assign plan</Button>
      <Button look={byStaff ? 'primary' : 'danger'} onClick={() => setDialog(byStaff ? 'restore' : 'suspend')}>
        {byStaff ? 'Restore tenant' : 'Suspend tenant'}
      </Button>
    </>
  );
  return (
    <div className="narrow-page">
      <PageHead
        tab={tenant.name}
        title={tenant.name}
        facts={<span>Tenant since {dayText(tenant.created_at)}</span>}
        actions={actions}
      />
      <Facts detail={detail} onVerify={() => setDialog('tax')} />
      <TenantInvoices detail={detail} />
      <TenantCredits detail={detail} />
      <TenantLimits detail={detail} />
      <Section title="What staff did">
        <StaffAudit org={tenant.id} />
      </Section>
      {Dialog ? <Dialog tenant={tenant} onClose={() => setDialog(null)} /> : null}
    </div>
  );
}

export function TenantPage() {
  const { org } = useParams({ from: '/staff/tenants/$org' });
  return (
    <BillingRead page query={useTenant(org)} what="the tenant">
      {(detail) => <Tenant detail={detail} />}
    </BillingRead>
  );
}
