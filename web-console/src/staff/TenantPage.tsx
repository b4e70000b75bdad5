import { Menu } from '@mantine/core';
import { useParams } from '@tanstack/react-router';
import { useState } from 'react';
import type { TenantDetail } from '../billing/billing-types';
import { useStaffRequests, useTenant, useTenantOrganization } from './api';
import { dayText } from '../billing/model/calendar';
import { TAX_STATUS } from '../billing/model/profile';
import { EFFECTS, STATES } from '../billing/model/standing';
import { money } from '../lib/money';
import { Button, ButtonLink } from '../ui/Button';
import { Copyable } from '../ui/Copyable';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { Note } from '../ui/states';
import { BillingRead } from '../billing/parts';
import { StandingMark } from './parts';
import { RequestDialog } from './RequestDialog';
import { StaffAudit } from './StaffAuditPage';
import { TenantCredits } from './TenantCredits';
import {
  AssignPlanDialog,
  HoldDialog,
  ReleaseHoldDialog,
  RestoreDialog,
  SuspendDialog,
  type TenantDialogProps,
  VerifyTaxIdDialog,
} from './TenantDialogs';
import { TenantInvoices } from './TenantInvoices';
import { TenantLimits } from './TenantLimits';
import { TenantOutbound } from './TenantOutbound';
import { TenantAccounts, TenantEvents, TenantMembers } from './TenantUse';
import { LiftThrottleDialog, ThrottleDialog } from './ThrottleDialogs';

const DIALOGS = {
  suspend: SuspendDialog,
  restore: RestoreDialog,
  plan: AssignPlanDialog,
  tax: VerifyTaxIdDialog,
  throttle: ThrottleDialog,
  lift: LiftThrottleDialog,
  hold: HoldDialog,
  release: ReleaseHoldDialog,
  appoint: ({ tenant, onClose }: TenantDialogProps) => (
    <RequestDialog action="appoint_owner" about={tenant.name} tenant={tenant.id} onClose={onClose} />
  ),
  delete: ({ tenant, onClose }: TenantDialogProps) => (
    <RequestDialog action="delete_tenant" about={tenant.name} tenant={tenant.id} onClose={onClose} />
  ),
};

function Notices({ org }: { org: string }) {
  const { held_since: heldSince, expires_at: expiresAt } = useTenantOrganization(org).data ?? {};
  const requests = useStaffRequests('pending').data?.filter((request) => request.tenant_id === org) ?? [];
  if (!heldSince && !expiresAt && requests.length === 0) return null;
  return (
    <div style={{ marginBottom: 22 }}>
      {requests.map(({ id, action, requested_by: by, created_at: at }) => (
        <Note
          key={id}
          tone={action === 'delete_tenant' ? 'fault' : 'watch'}
          title={`${action === 'delete_tenant' ? 'Its deletion' : 'A new owner'} waits for approval.`}
          actions={
            <ButtonLink size="compact" to="/staff/approvals">
              Open approvals
            </ButtonLink>
          }
        >
          <span className="break">{`Asked by ${by} on ${dayText(at)}.`}</span>
        </Note>
      ))}
      {heldSince ? (
        <Note tone="held" title={`On hold since ${dayText(heldSince)}.`}>
          Nobody can delete anything of this tenant, and nothing is purged or expires.
        </Note>
      ) : null}
      {expiresAt && !heldSince ? (
        <Note tone="watch" title={`Idle or never paid, and deleted from ${dayText(expiresAt)}.`}>
          Its owners have been warned. Activity ends an idle tenant's countdown, and payment an unpaid one's.
        </Note>
      ) : null}
    </div>
  );
}

function standingText({
  since,
  restriction,
  next_state: next,
  next_state_at: nextAt,
}: TenantDetail['tenant']['standing']): string {
  return [
    since && `Since ${dayText(since)}.`,
    EFFECTS[restriction],
    next && nextAt && `${STATES[next].word} from ${dayText(nextAt)}.`,
  ]
    .filter(Boolean)
    .join(' ');
}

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
      <dd className="line wrap">
        <StandingMark tenant={tenant} /> {tenant.closed ? 'Its accounts are deleted.' : standingText(standing)}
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
  const held = Boolean(useTenantOrganization(tenant.id).data?.held_since);
  const item = (name: keyof typeof DIALOGS, text: string) => (
    <Menu.Item onClick={() => setDialog(name)}>{text}</Menu.Item>
  );
  const suspension = (
    <Button look={byStaff ? 'primary' : 'danger'} onClick={() => setDialog(byStaff ? 'restore' : 'suspend')}>
      {byStaff ? 'Restore tenant' : 'Suspend tenant'}
    </Button>
  );
  const actions = (
    <>
      {tenant.closed ? null : (
        <>
          <Button onClick={() => setDialog('plan')}>Assign plan</Button>
          {tenant.throttled ? <Button onClick={() => setDialog('lift')}>Lift throttle</Button> : null}
          <Button onClick={() => setDialog('throttle')}>Throttle</Button>
        </>
      )}
      {held ? (
        <Button look="primary" onClick={() => setDialog('release')}>
          Release hold
        </Button>
      ) : (
        suspension
      )}
      <MoreActions what="hold, appoint an owner, delete" blocked={held ? 'The tenant is on hold.' : null}>
        {item('hold', 'Hold tenant')}
        {tenant.closed ? null : item('appoint', 'Appoint owner')}
        {tenant.closed ? null : item('delete', 'Delete tenant')}
      </MoreActions>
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
      <Notices org={tenant.id} />
      <Facts detail={detail} onVerify={() => setDialog('tax')} />
      <TenantAccounts detail={detail} />
      <TenantMembers org={tenant.id} />
      <TenantInvoices detail={detail} />
      <TenantCredits detail={detail} />
      <TenantLimits detail={detail} />
      <TenantOutbound org={tenant.id} />
      <TenantEvents org={tenant.id} />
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
