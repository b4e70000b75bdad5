import { Link } from '@tanstack/react-router';
import { useBillingProfile, usePaymentMethod, usePreview } from './api';
import type { Plan, Subscription, SubscriptionPreview } from './billing-types';
import { api, body } from '../api/client';
import { dayText } from './model/calendar';
import { excessText, isSize } from './model/limits';
import { money } from '../lib/money';
import { FormDialog } from '../ui/FormDialog';
import { Note } from '../ui/states';
import { AccountLimitChanges } from './AccountLimitChanges';
import { BillingRead, SumRow } from './parts';
import { PlanNotices } from './PlanNotices';
import { useChange } from './use-change';
import { useOrg } from './use-org';
import { decimalText, meterName, roundedQuantity } from './model/meters';

function Charge({ org, preview }: { org: string; preview: SubscriptionPreview }) {
  const method = usePaymentMethod(org).data;
  const text = (amount: number) => money(amount, preview.currency);
  if (preview.lines.length === 0) return <p>Nothing is charged for this change.</p>;
  return (
    <>
      <table className="amounts">
        <caption className="vh">Cost of the change</caption>
        <tbody>
          {preview.lines.map((line, i) => (
            <SumRow key={i} label={line.description} value={text(line.amount)} />
          ))}
          <SumRow label="Subtotal" value={text(preview.subtotal)} />
          <SumRow label="Tax" value={text(preview.tax)} />
          {preview.credits_applied ? <SumRow label="Credits applied" value={text(-preview.credits_applied)} /> : null}
          <SumRow label="Total" value={text(preview.total)} strong />
        </tbody>
      </table>
      {preview.billed_later ? (
        <p className="small ink2">
          No invoice or charge comes now. The amount is below the minimum charge, so it goes on your next monthly
          invoice.
        </p>
      ) : method && preview.total > 0 ? (
        <p className="small ink2">
          {method.card
            ? `It is charged to the card ending in ${method.card.last4}.`
            : 'You get an invoice to pay by bank transfer.'}{' '}
          The rest of the month is counted to the second at which you confirm.
        </p>
      ) : null}
    </>
  );
}

function Allowances({ plan, preview }: { plan: Plan; preview: SubscriptionPreview }) {
  if (!preview.allowances?.length) return null;
  return (
    <div className="stack" style={{ gap: 6 }}>
      <h3 className="bold small">Included for the rest of this month</h3>
      <table className="amounts">
        <caption className="vh">Prorated allowances</caption>
        <tbody>
          {plan.meters.map(({ meter, unit, included }) => {
            const part = preview.allowances?.find((entry) => entry.meter === meter);
            return (
              part && (
                <SumRow
                  key={meter}
                  label={meterName(meter)}
                  value={`${Number(part.included) < 10 ? roundedQuantity(part.included) : decimalText(part.included, 0)} of ${decimalText(included)} ${unit}`}
                />
              )
            );
          })}
        </tbody>
      </table>
      <p className="small ink2">
        Each plan adds the share for its time this month, less what you have used. Use beyond this is charged.
      </p>
    </div>
  );
}

function Obstacles({ org, plan, preview }: { org: string; plan: Plan; preview: SubscriptionPreview }) {
  const incomplete = useBillingProfile(org).data?.complete === false && plan.price > 0;
  if (preview.excess.length === 0 && preview.blockers.length === 0) return null;
  // One blocker repeats the excess with the API's names and raw bytes.
  const others = preview.blockers.filter((text) => !preview.excess.some(({ limit }) => text.includes(`${limit} (`)));
  return (
    <Note tone="watch" title={`Before you can change to ${plan.name}`}>
      <ul>
        {[...others, ...preview.excess.map(excessText)].map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
      {preview.excess.some(({ limit }) => isSize(limit)) ? (
        <p>A stream with a size limit counts with that size, for every replica. Shrink or delete streams.</p>
      ) : null}
      <p className="line wrap">
        {preview.excess.length > 0 ? (
          <Link to="/orgs/$org/limits" params={{ org }}>
            See the limits
          </Link>
        ) : null}
        {incomplete ? (
          <Link to="/orgs/$org/billing/details" params={{ org }} state={{ plan: plan.key }}>
            Enter billing details
          </Link>
        ) : null}
      </p>
    </Note>
  );
}

interface Props {
  subscription: Subscription;
  plan: Plan;
  onClose: () => void;
}

/** The server's preview of a change of plan, and the change itself. */
export function PlanDialog({ subscription, plan, onClose }: Props) {
  const { org } = useOrg();
  const query = usePreview(org, plan.key);
  const { call, run } = useChange(onClose);
  // A preview from an earlier opening of the dialog is not what would be charged now.
  const preview = query.isFetchedAfterMount || !query.isStale ? query.data : undefined;
  const possible = preview?.feasible && preview.blockers.length === 0;
  const later = preview?.kind === 'downgrade';
  const change = () =>
    run(plan.key, async () => {
      const params = { path: { org }, header: { 'If-Match': subscription.etag } };
      const { scheduled } = body(await api.PUT('/v1/orgs/{org}/subscription', { params, body: { plan: plan.key } }));
      return scheduled
        ? `Your plan changes to ${scheduled.name} on ${dayText(scheduled.effective_at)}.`
        : `You are on ${plan.name} now.`;
    });
  const when = later
    ? `${subscription.plan.name} holds until ${dayText(preview.effective_at)}. Streams keep their messages.`
    : 'The new limits apply at once.';
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={`Change to ${plan.name}`}
      lead={`${money(plan.price, plan.currency)} per month before tax. ${preview ? when : ''}`}
      act={later ? 'Schedule change' : 'Change plan'}
      blocked={!preview ? 'The preview is not read yet.' : possible ? null : 'The change is not possible yet.'}
      call={call}
      onSubmit={change}
    >
      <BillingRead query={{ ...query, data: preview, isPending: !preview && !query.error }} what="the preview" rows={3}>
        {(read) => (
          <>
            <Obstacles org={org} plan={plan} preview={read} />
            <PlanNotices preview={read} error={call.error} />
            <Charge org={org} preview={read} />
            {plan.price > subscription.plan.price ? (
              <p className="small ink2">
                Traffic is capped until all your payments add up to this plan's monthly fee. If you near a cap before
                that, next month's fee is invoiced early, and a card on file is charged.
              </p>
            ) : null}
            <Allowances plan={plan} preview={read} />
            {read.feasible ? <AccountLimitChanges plan={plan} preview={read} /> : null}
          </>
        )}
      </BillingRead>
    </FormDialog>
  );
}
