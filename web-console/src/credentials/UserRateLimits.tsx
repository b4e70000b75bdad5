import { useState } from 'react';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import type { User } from '../api/types';
import { useDenied } from '../frame/permissions';
import { RATES, rateText } from '../lib/rate-limits';
import { Button } from '../ui/Button';
import { RateLimitsDialog } from '../ui/RateLimitsDialog';

export function UserRateLimits({ user }: { user: User }) {
  const refresh = useRefresh();
  const denied = useDenied('credentials:write');
  const [editing, setEditing] = useState(false);
  const own = RATES.filter(({ rate }) => user.rate_limits[rate] > 0).map(
    ({ rate, label }) => `${label}: ${rateText(rate, user.rate_limits[rate])}.`,
  );
  return (
    <div className="line wrap" style={{ whiteSpace: 'normal' }}>
      <span className="ink2">
        {own.length > 0
          ? `New credentials get these rates. ${own.join(' ')}`
          : "Only the account's rate limits apply to new credentials."}
      </span>
      <Button size="compact" blocked={denied} onClick={() => setEditing(true)}>
        Change rate limits
      </Button>
      {editing ? (
        <RateLimitsDialog
          limits={user.rate_limits}
          lead="These go into credentials issued from now on, and hold on each node beside the account's rates. Credentials already issued keep theirs."
          placeholder={() => "the account's"}
          onClose={() => setEditing(false)}
          save={async (patch) => {
            await api.PATCH('/v1/users/{user}', {
              params: { path: { user: user.id }, header: { 'If-Match': user.etag } },
              headers: { 'Content-Type': 'application/merge-patch+json' },
              body: { rate_limits: patch },
            });
            await refresh('users');
          }}
        />
      ) : null}
    </div>
  );
}
