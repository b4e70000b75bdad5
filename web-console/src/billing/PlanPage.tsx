import { useState } from 'react';
import { usePlans, useSubscription } from './api';
import type { Plan, Subscription } from './billing-types';
import { api } from '../api/client';
import { dayText } from './model/calendar';
import { excessText } from './model/limits';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { CopyTerraform } from '../ui/Terraform';
import { FirstPaymentNote } from './FirstPaymentNote';
import { BillingHead, BillingRead } from './parts';
import { PlanTable } from './PlanTable';
import { PlanDialog } from './PlanDialog';
import { usePlanToFinish, usePlanToResume } from './PlanNotices';
import { useChange } from './use-change';
import { useOrg } from './use-org';
import { useOrganization } from '../api/organization';

function Scheduled({ subscription: { plan, scheduled, etag } }: { subscription: Subscription }) {
  const { org, readOnly } = useOrg();
  const { call, run, busy } = useChange();
  if (!scheduled) return null;
  if (scheduled.plan === plan.key) {
    return (
      <Section first title={`${plan.name} moves to version ${scheduled.version} on ${dayText(scheduled.effective_at)}`}>
        <p className="ink2">Your present terms are shown below. The mail that announced the move has the new ones.</p>
      </Section>
    );
  }
  const withdraw = () =>
    run(etag, async () => {
      await api.PUT('/v1/orgs/{org}/subscription', {
        params: { path: { org }, header: { 'If-Match': etag } },
        body: { plan: plan.key },
      });
      return `You stay on ${plan.name}.`;
    });
  return (
    <Section first title={`Changes to ${scheduled.name} on ${dayText(scheduled.effective_at)}`}>
      <div className="stack" style={{ justifyItems: 'start' }}>
        {scheduled.excess.length > 0 ? (
          <div className="small">
            <StateMark state="watch" className="wrap-words">
              You stay on {plan.name} until these fit into {scheduled.name}:
            </StateMark>
            <ul>
              {scheduled.excess.map((excess) => (
                <li key={excess.limit}>{excessText(excess)}</li>
              ))}
            </ul>
          </div>
        ) : null}
        <Button blocked={readOnly ?? busy} onClick={() => void withdraw()}>
          Stay on {plan.name}
        </Button>
        {call.error ? <ErrorLine error={call.error} /> : null}
      </div>
    </Section>
  );
}

function Comparison({ subscription }: { subscription: Subscription }) {
  const { readOnly } = useOrg();
  const { plan: own, scheduled } = subscription;
  const query = usePlans(own.currency);
  const resumed = usePlanToResume();
  const toFinish = usePlanToFinish() ?? resumed;
  const [chosenKey, setChosen] = useState(toFinish === own.key ? null : toFinish);
  return (
    <BillingRead query={query} what="plans">
      {({ data: offered }) => {
        // The organisation's own version stands in for the newest one; its plan may also not be public.
        const plans = [...offered.filter((plan) => plan.key !== own.key), own].sort((a, b) => a.price - b.price);
        const free = offered.find((plan) => plan.default);
        const chosen = offered.find((plan) => plan.key === chosenKey);
        const action = (plan: Plan) => {
          if (plan !== own && plan.key === scheduled?.plan)
            return <StateMark state="work">From {dayText(scheduled.effective_at)}</StateMark>;
          if (plan !== own) {
            return (
              <Button
                look={plan.price > own.price ? 'primary' : 'plain'}
                blocked={readOnly}
                onClick={() => setChosen(plan.key)}
              >
                Change to {plan.name}
              </Button>
            );
          }
          return (
            <>
              <StateMark state="steady">Current plan</StateMark>
              {free && own.price > 0 && scheduled?.plan !== free.key ? (
                <Button look="ghost" blocked={readOnly} onClick={() => setChosen(free.key)}>
                  Cancel subscription
                </Button>
              ) : null}
            </>
          );
        };
        return (
          <>
            <PlanTable plans={plans} action={action} />
            {chosen ? <PlanDialog subscription={subscription} plan={chosen} onClose={() => setChosen(null)} /> : null}
          </>
        );
      }}
    </BillingRead>
  );
}

function Closed({ subscription: { plan, scheduled } }: { subscription: Subscription }) {
  return (
    <p className="ink2">
      {scheduled ? `${plan.name} ends on ${dayText(scheduled.effective_at)}. ` : null}A closed organisation cannot
      change its plan.
    </p>
  );
}

export function PlanPage() {
  const { org } = useOrg();
  const query = useSubscription(org);
  const closed = useOrganization(org).data?.state === 'closed';
  const trialEnd = query.data?.status === 'trialing' ? query.data.trial_ends_at : null;
  const trial = trialEnd ? `Your trial ends on ${dayText(trialEnd)}. ` : '';
  return (
    <>
      <BillingHead
        title="Plan"
        actions={
          query.data &&
          !closed && (
            <CopyTerraform
              kind="subscription"
              object={{ ...query.data, organization_id: org }}
              what="the subscription"
            />
          )
        }
        facts={
          closed
            ? null
            : `${trial}An upgrade applies at once, a downgrade at the end of the month. Prices are before tax.`
        }
      />
      <BillingRead query={query} what="the subscription">
        {(subscription) =>
          closed ? (
            <Closed subscription={subscription} />
          ) : (
            <>
              <FirstPaymentNote />
              <Scheduled subscription={subscription} />
              <Comparison subscription={subscription} />
            </>
          )
        }
      </BillingRead>
    </>
  );
}
