import { useState } from 'react';
import { useLimits } from '../billing/api';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import type { Account } from '../api/types';
import { type Rate, RATES, rateText } from '../lib/rate-limits';
import { Button } from '../ui/Button';
import { Section } from '../ui/Page';
import { RateLimitsDialog } from '../ui/RateLimitsDialog';

function source(own: number, plan: number | undefined, effective: number): string {
  if (effective < 0) return '';
  if (own === effective) return 'this account';
  return plan === undefined || plan === effective ? 'the plan' : 'a spent budget';
}

function usePlanRate(account: Account): (rate: Rate) => number | undefined {
  const plan = useLimits(account.organization_id).data?.rate_limits;
  return (rate) => plan?.find(({ name }) => name === `${rate}_per_second`)?.allowed;
}

function AccountRatesDialog({ account, onClose }: { account: Account; onClose: () => void }) {
  const refresh = useRefresh();
  const planRate = usePlanRate(account);
  const placeholder = (rate: Rate) => {
    const allowed = planRate(rate);
    return allowed === undefined ? '' : `plan: ${rateText(rate, allowed)}`;
  };
  return (
    <RateLimitsDialog
      limits={account.rate_limits}
      lead="Each rate holds on each node. Empty follows the plan, and a rate cannot be above the plan's."
      placeholder={placeholder}
      onClose={onClose}
      save={async (patch) => {
        await api.PATCH('/v1/accounts/{account}', {
          params: { path: { account: account.id }, header: { 'If-Match': account.etag } },
          headers: { 'Content-Type': 'application/merge-patch+json' },
          body: { rate_limits: patch },
        });
        await refresh('account');
      }}
    />
  );
}

export function RateLimitsSection({ account, blocked }: { account: Account; blocked: string | null }) {
  const [editing, setEditing] = useState(false);
  const planRate = usePlanRate(account);
  return (
    <Section
      title="Rate limits"
      aside="on each node; faster publishers are slowed down and lose nothing"
      end={
        <Button size="compact" blocked={blocked} onClick={() => setEditing(true)}>
          Change rate limits
        </Button>
      }
    >
      <table style={{ maxWidth: 900 }}>
        <caption className="vh">Rate limits of {account.name}</caption>
        <thead>
          <tr>
            <th>Rate</th>
            <th className="num">At most</th>
            <th>Set by</th>
          </tr>
        </thead>
        <tbody>
          {RATES.map(({ rate, label }) => {
            const most = account.effective_rate_limits[rate];
            return (
              <tr key={rate}>
                <td>{label}</td>
                <td className={most < 0 ? 'num ink3' : 'num'}>{rateText(rate, most)}</td>
                <td className="ink3">{source(account.rate_limits[rate], planRate(rate), most)}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {editing ? <AccountRatesDialog account={account} onClose={() => setEditing(false)} /> : null}
    </Section>
  );
}
