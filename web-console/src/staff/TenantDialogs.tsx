import { useState } from 'react';
import type { Tenant } from '../billing/billing-types';
import { api } from '../api/client';
import { useAllPlans } from './api';
import { asApiError } from '../api/error';
import { money } from '../lib/money';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { SelectField } from '../ui/FormFields';
import { StaffDialog } from './parts';

export interface TenantDialogProps {
  tenant: Tenant;
  onClose: () => void;
}

const REASONS = [
  { value: 'abuse', label: 'Abuse' },
  { value: 'legal', label: 'Legal' },
  { value: 'other', label: 'Other' },
] as const;

export function SuspendDialog({ tenant, onClose }: TenantDialogProps) {
  const [reason, setReason] = useState<(typeof REASONS)[number]['value']>('other');
  return (
    <StaffDialog
      danger
      act="Suspend tenant"
      lead={`All clients of ${tenant.name} are closed and refused until staff restore it. Its data is kept. Its fee stops, and only storage is charged.`}
      content={reason}
      onClose={onClose}
      send={async (note, header) => {
        await api.POST('/v1/staff/tenants/{org}/actions/suspend', {
          params: { path: { org: tenant.id }, header },
          body: { reason, note },
        });
        return `${tenant.name} is suspended.`;
      }}
    >
      <Choice
        short
        label="Reason"
        value={reason}
        options={REASONS}
        onChange={setReason}
        help="The tenant and its clients are told this."
      />
    </StaffDialog>
  );
}

export function HoldDialog({ tenant, onClose }: TenantDialogProps) {
  const [reason, setReason] = useState<(typeof REASONS)[number]['value']>('legal');
  return (
    <StaffDialog
      danger
      act="Hold tenant"
      lead={`Suspends ${tenant.name} and keeps its data: nobody can delete anything, and nothing is purged or expires. Its fee stops. The owners are mailed.`}
      onClose={onClose}
      send={async (note) => {
        await api.POST('/v1/staff/tenants/{org}/actions/hold', {
          params: { path: { org: tenant.id } },
          body: { reason, note },
        });
        return `${tenant.name} is on hold.`;
      }}
    >
      <Choice
        short
        label="Reason"
        value={reason}
        options={REASONS}
        onChange={setReason}
        help="The tenant and its clients are told this."
      />
    </StaffDialog>
  );
}

export function ReleaseHoldDialog({ tenant, onClose }: TenantDialogProps) {
  return (
    <StaffDialog
      act="Release hold"
      lead={`${tenant.name} can delete its data again, and purges and expiry that waited go ahead at once. It stays suspended until you restore it.`}
      onClose={onClose}
      send={async (note) => {
        await api.POST('/v1/staff/tenants/{org}/actions/release-hold', {
          params: { path: { org: tenant.id } },
          body: { note },
        });
        return `The hold on ${tenant.name} is released.`;
      }}
    />
  );
}

export function RestoreDialog({ tenant, onClose }: TenantDialogProps) {
  return (
    <StaffDialog
      act="Restore tenant"
      lead={`Ends the suspension of ${tenant.name} by staff. Restrictions for unpaid invoices or budgets stay.`}
      onClose={onClose}
      send={async (note, header) => {
        await api.POST('/v1/staff/tenants/{org}/actions/restore', {
          params: { path: { org: tenant.id }, header },
          body: { note },
        });
        return `${tenant.name} is restored.`;
      }}
    />
  );
}

export function AssignPlanDialog({ tenant, onClose }: TenantDialogProps) {
  const plans = useAllPlans(tenant.currency);
  const [plan, setPlan] = useState('');
  const paid = (plans.data?.data.find(({ key }) => key === plan)?.price ?? 0) > 0;
  const needsProfile =
    paid && !tenant.profile_complete ? 'A paid plan needs a billing profile. Ask an owner to fill it in.' : undefined;
  const options = (plans.data?.data ?? []).map(({ key, name, price, currency }) => ({
    value: key,
    label: `${name}, ${money(price, currency)} a month`,
  }));
  return (
    <StaffDialog
      act="Assign plan"
      lead={`${tenant.name} is on ${tenant.plan.name}. The new plan holds at once, even if the tenant is over its limits. Unless it is cheaper, it has no caps before a first payment. The next monthly invoice settles the fees.`}
      problem={plan ? needsProfile : 'Choose a plan.'}
      content={plan}
      onClose={onClose}
      send={async (note) => {
        await api.PUT('/v1/staff/tenants/{org}/plan', { params: { path: { org: tenant.id } }, body: { plan, note } });
        return `The plan of ${tenant.name} is changed.`;
      }}
    >
      <SelectField
        label="Plan"
        value={plan}
        onChange={setPlan}
        error={needsProfile}
        options={[{ value: '', label: 'Choose a plan' }, ...options]}
      />
      {plans.error ? <ErrorLine error={asApiError(plans.error)} /> : null}
    </StaffDialog>
  );
}

export function VerifyTaxIdDialog({ tenant, onClose }: TenantDialogProps) {
  return (
    <StaffDialog
      act="Mark tax ID as valid"
      lead={`Check it in the register of its country first. It decides the tax on the invoices of ${tenant.name}.`}
      onClose={onClose}
      send={async (note, header) => {
        await api.POST('/v1/staff/tenants/{org}/actions/verify-tax-id', {
          params: { path: { org: tenant.id }, header },
          body: { note },
        });
        return 'The tax ID is marked as valid.';
      }}
    />
  );
}
