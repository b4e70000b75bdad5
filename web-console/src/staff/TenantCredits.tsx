import { useState } from 'react';
import type { Credit, TenantDetail } from '../billing/billing-types';
import { api, body } from '../api/client';
import { money } from '../lib/money';
import { currentClock } from '../lib/prefs';
import { readPositiveMoney } from '../lib/typed/money';
import { problemOf, valueOf } from '../lib/typed/reading';
import { readTime } from '../lib/typed/time';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';
import { MoneyField, TimeField } from '../ui/TypedFields';
import { CreditTable } from '../billing/CreditTable';
import { useChange } from '../billing/use-change';
import { StaffDialog } from './parts';
import type { TenantDialogProps } from './TenantDialogs';

function GrantDialog({ tenant, onClose }: TenantDialogProps) {
  const [typed, setTyped] = useState('');
  const [expiry, setExpiry] = useState('');
  const amount = readPositiveMoney(typed, tenant.currency);
  const end = readTime(expiry, currentClock());
  return (
    <StaffDialog
      act="Grant credit"
      lead={`It is taken off the next invoices of ${tenant.name}. A large credit waits for a second staff member.`}
      text={{ label: 'Reason', help: 'The tenant sees it.' }}
      problem={problemOf(amount) ?? problemOf(end)}
      content={[typed, expiry]}
      onClose={onClose}
      send={async (reason, header) => {
        const grant = { amount: valueOf(amount) ?? 0, reason, expires_at: valueOf(end) };
        const credit = body(
          await api.POST('/v1/staff/tenants/{org}/credits', {
            params: { path: { org: tenant.id }, header },
            body: grant,
          }),
        );
        return `Credit of ${money(credit.amount, credit.currency)} ${credit.state === 'granted' ? 'granted' : 'waits for approval'}.`;
      }}
    >
      <div className="pair stacks">
        <MoneyField
          label="Amount"
          currency={tenant.currency}
          value={typed}
          onChange={setTyped}
          error={typed ? problemOf(amount) : null}
        />
        <TimeField
          label="Expires"
          optional
          placeholder="never"
          value={expiry}
          onChange={setExpiry}
          error={problemOf(end)}
        />
      </div>
    </StaffDialog>
  );
}

function PrepaymentDialog({ tenant, onClose }: TenantDialogProps) {
  const [typed, setTyped] = useState('');
  const amount = readPositiveMoney(typed, tenant.currency);
  return (
    <StaffDialog
      act="Record prepayment"
      lead={`For a bank transfer from ${tenant.name} that has no invoice yet. It pays the next invoices, and the tenant gets a mail.`}
      text={{ label: 'Reference', help: 'The tenant sees it.' }}
      problem={problemOf(amount)}
      content={[typed]}
      onClose={onClose}
      send={async (reason, header) => {
        const payment = { amount: valueOf(amount) ?? 0, reason, prepaid: true };
        const params = { path: { org: tenant.id }, header };
        const { state } = body(await api.POST('/v1/staff/tenants/{org}/credits', { params, body: payment }));
        return `Prepayment of ${money(payment.amount, tenant.currency)} ${state === 'granted' ? 'recorded' : 'waits for approval'}.`;
      }}
    >
      <MoneyField
        label="Amount"
        currency={tenant.currency}
        value={typed}
        onChange={setTyped}
        error={typed ? problemOf(amount) : null}
      />
    </StaffDialog>
  );
}

export function TenantCredits({ detail: { tenant, credits } }: { detail: TenantDetail }) {
  const [dialog, setDialog] = useState<'grant' | 'prepayment' | null>(null);
  const { call, run, busy } = useChange();
  const approve = (credit: Credit) =>
    run(credit.id, async (header) => {
      const params = { path: { org: tenant.id, credit: credit.id }, header };
      await api.POST('/v1/staff/tenants/{org}/credits/{credit}/actions/approve', { params });
      return `Credit of ${money(credit.amount, credit.currency)} approved.`;
    });
  const pending = (credit: Credit) => (
    <Button
      size="compact"
      aria-label={`Approve ${money(credit.amount, credit.currency)}`}
      blocked={busy}
      onClick={() => void approve(credit)}
    >
      Approve
    </Button>
  );
  const grant = (
    <span className="line wrap">
      <Button size="compact" onClick={() => setDialog('prepayment')}>
        Record prepayment
      </Button>
      <Button size="compact" onClick={() => setDialog('grant')}>
        Grant credit
      </Button>
    </span>
  );
  return (
    <Section title="Credits" end={grant}>
      {credits.length ? (
        <CreditTable credits={credits} pending={pending} />
      ) : (
        <p className="ink2">No credit was granted.</p>
      )}
      {call.error ? <ErrorLine error={call.error} /> : null}
      {dialog === 'grant' ? <GrantDialog tenant={tenant} onClose={() => setDialog(null)} /> : null}
      {dialog === 'prepayment' ? <PrepaymentDialog tenant={tenant} onClose={() => setDialog(null)} /> : null}
    </Section>
  );
}
