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
import { Choice } from '../ui/Field';
import { Section } from '../ui/Page';
import { MoneyField, TimeField } from '../ui/TypedFields';
import { CreditTable } from '../billing/CreditTable';
import { useChange } from '../billing/use-change';
import { StaffDialog } from './parts';
import { useAmount } from './use-amount';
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
      lead={`For a bank transfer from ${tenant.name} that has no invoice yet. It pays open invoices at once and then the next ones, and the tenant gets a mail.`}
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

interface CreditProps {
  org: string;
  credit: Credit;
  onClose: () => void;
}

function ReverseDialog({ org, credit, onClose }: CreditProps) {
  const amount = money(credit.amount, credit.currency);
  const effect =
    credit.state === 'granted'
      ? 'What it paid is due again, and the tenant gets a mail.'
      : 'It can no longer be approved.';
  return (
    <StaffDialog
      danger
      act="Reverse credit"
      lead={`Takes back the credit of ${amount}. ${effect} No money moves.`}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { org, credit: credit.id }, header };
        await api.POST('/v1/staff/tenants/{org}/credits/{credit}/actions/reverse', { params, body: { note } });
        return `Credit of ${amount} reversed.`;
      }}
    />
  );
}

const WAYS = [
  { value: 'transfer', label: 'By bank transfer' },
  { value: 'card', label: 'To the card' },
] as const;

function RefundDialog({ org, credit: { id, remaining, currency }, onClose }: CreditProps) {
  const { amount, field } = useAmount(remaining, currency);
  const [way, setWay] = useState<'transfer' | 'card'>('transfer');
  return (
    <StaffDialog
      danger
      act="Refund credit"
      lead={`${money(remaining, currency)} is unspent. Leave enough for this month's invoice. This cannot be undone.`}
      problem={field.error}
      content={`${amount} ${way}`}
      onClose={onClose}
      send={async (note, header) => {
        const params = { path: { org, credit: id }, header };
        const form = { amount, note, ...(way === 'card' ? { to_card: true } : {}) };
        await api.POST('/v1/staff/tenants/{org}/credits/{credit}/actions/refund', { params, body: form });
        return `${money(amount, currency)} of credit refunded.`;
      }}
    >
      <MoneyField label="Amount to refund" {...field} />
      <Choice
        label="Send it"
        value={way}
        options={WAYS}
        onChange={setWay}
        help={
          way === 'card'
            ? "Billing refunds the tenant's card charges at Stripe."
            : "Make the transfer yourself. A refund in Stripe's dashboard would be booked on top of it."
        }
      />
    </StaffDialog>
  );
}

const CORRECTIONS = [
  {
    label: 'Refund',
    Dialog: RefundDialog,
    fits: ({ state, origin, remaining }: Credit) => state === 'granted' && origin !== 'goodwill' && remaining > 0,
  },
  {
    label: 'Reverse',
    Dialog: ReverseDialog,
    fits: ({ state, origin }: Credit) =>
      (state === 'granted' || state === 'pending_approval') && (origin === 'goodwill' || origin === 'prepayment'),
  },
];

export function TenantCredits({ detail: { tenant, credits } }: { detail: TenantDetail }) {
  const [dialog, setDialog] = useState<'grant' | 'prepayment' | null>(null);
  const [correction, setCorrection] = useState<{ Dialog: React.ComponentType<CreditProps>; credit: Credit } | null>(
    null,
  );
  const { call, run, busy } = useChange();
  const approve = (credit: Credit) =>
    run(credit.id, async (header) => {
      const params = { path: { org: tenant.id, credit: credit.id }, header };
      await api.POST('/v1/staff/tenants/{org}/credits/{credit}/actions/approve', { params });
      return `Credit of ${money(credit.amount, credit.currency)} approved.`;
    });
  const actions = (credit: Credit) => {
    const button = (label: string, onClick: () => void) => (
      <Button
        key={label}
        size="compact"
        aria-label={`${label} ${money(credit.amount, credit.currency)}`}
        blocked={busy}
        onClick={onClick}
      >
        {label}
      </Button>
    );
    return [
      credit.state === 'pending_approval' ? button('Approve', () => void approve(credit)) : null,
      ...CORRECTIONS.filter(({ fits }) => fits(credit)).map(({ label, Dialog }) =>
        button(label, () => setCorrection({ Dialog, credit })),
      ),
    ];
  };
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
        <CreditTable credits={credits} actions={actions} />
      ) : (
        <p className="ink2">No credit was granted.</p>
      )}
      {call.error ? <ErrorLine error={call.error} /> : null}
      {dialog === 'grant' ? <GrantDialog tenant={tenant} onClose={() => setDialog(null)} /> : null}
      {dialog === 'prepayment' ? <PrepaymentDialog tenant={tenant} onClose={() => setDialog(null)} /> : null}
      {correction ? (
        <correction.Dialog org={tenant.id} credit={correction.credit} onClose={() => setCorrection(null)} />
      ) : null}
    </Section>
  );
}
