import { useQuery } from '../api/use-query';
import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { useLimits } from '../billing/api';
import { api, dryBody } from '../api/client';
import { asApiError } from '../api/error';
import { useRefresh } from '../api/queries';
import type { Account, DryRun } from '../api/types';
import { poolHelp } from '../billing/model/limits';
import { levelOf, NEAR_LIMIT_PERCENT } from '../lib/capacity';
import { bytes, bytesBeside, count } from '../lib/format';
import { type LimitField, type LimitForm, limitOf, limitProblem, LIMITS, limitsPatch, roomUnder, toLimitForm } from './limits-model';
import { useCall } from '../lib/use-call';
import { useDebounced } from '../lib/use-debounced';
import { Button } from '../ui/Button';
import { FormDialog } from '../ui/FormDialog';
import { LevelTube } from '../ui/LevelTube';
import { Section } from '../ui/Page';
import { Refusal } from '../ui/Remedy';
import { StateMark } from '../ui/StateMark';
import { Exact } from '../ui/Tip';
import { noteDone } from '../ui/done-notes';
import { CountField, SizeField } from '../ui/TypedFields';

export function LimitsSection({ account, blocked }: { account: Account; blocked: string | null }) {
  const { edit } = useSearch({ from: '/accounts/$account/settings' });
  const navigate = useNavigate({ from: '/accounts/$account/settings' });
  const setEditing = (on: boolean) => void navigate({ search: on ? { edit: 'limits' } : {}, replace: true, resetScroll: false });
  const tiers = account.limits.jetstream === null;
  const show = (value: number, size: boolean) => (value < 0 ? 'no limit' : size ? bytes(value) : count(value));
  return (
    <Section
      title="Limits"
      aside={tiers ? 'JetStream has limits by number of replicas; the sums are shown' : 'storage counts every replica'}
      end={
        <Button size="compact" blocked={blocked ?? (tiers ? 'Limits by number of replicas are changed with Terraform or the API.' : null)} onClick={() => setEditing(true)}>
          Change limits
        </Button>
      }
    >
      <table style={{ maxWidth: 1080 }}>
        <caption className="vh">Limits of {account.name}</caption>
        <thead>
          <tr>
            <th>Resource</th>
            <th className="num">Used</th>
            <th className="num from-desk">Reserved</th>
            <th className="num">Left</th>
            <th className="num">Limit</th>
            <th className="from-desk" style={{ width: 120 }}>
              <span className="vh">Share used</span>
            </th>
            <th className="from-desk from-1060">At the limit</th>
          </tr>
        </thead>
        <tbody>
          {LIMITS.map((row) => {
            const most = limitOf(account, row.field);
            const room = roomUnder(account, row.field);
            const level = room && most > 0 ? levelOf(room) : null;
            return (
              <tr key={row.field}>
                <td>
                  <span className="wrap-words">{row.name}</span>
                  {room?.reserved ? <div className="only-phone tiny ink3">{bytesBeside(room.reserved, most)} reserved</div> : null}
                </td>
                <td className={room?.used ? 'num' : 'num ink3'}>{room ? show(room.used, row.size) : <Exact value="–" exact={account.usage ? 'the broker does not count it for an account' : 'the broker or a region is unreachable'} />}</td>
                <td className="num from-desk">{room?.reserved ? <Exact value={bytesBeside(room.reserved, most)} exact="set aside by the maximum sizes of streams and buckets, and not yet used" /> : null}</td>
                <td className="num">{room && room.left !== null ? show(room.left, row.size) : null}</td>
                <td className={most < 0 ? 'num ink3' : 'num'}>{show(most, row.size)}</td>
                <td className="from-desk">{level ? <LevelTube thin {...level} tone={level.percent >= NEAR_LIMIT_PERCENT ? 'watch' : 'water'} /> : null}</td>
                <td className="ink3 from-desk from-1060">{most < 0 ? '' : row.effect}</td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {edit === 'limits' && !blocked && !tiers ? <LimitsDialog account={account} onClose={() => setEditing(false)} /> : null}
    </Section>
  );
}

function LimitsDialog({ account, onClose }: { account: Account; onClose: () => void }) {
  const refresh = useRefresh();
  const call = useCall();
  const pool = useLimits(account.organization_id).data?.limits ?? [];
  const [forms, setForms] = useState<Record<LimitField, LimitForm>>(() => Object.fromEntries(LIMITS.map((row) => [row.field, toLimitForm(limitOf(account, row.field), row.size)])) as Record<LimitField, LimitForm>);
  const wrong = LIMITS.some((row) => limitProblem(forms[row.field], row));
  const patch = limitsPatch(account, forms);
  const now = JSON.stringify(patch);
  const text = useDebounced(now, 500);
  const changed = Object.keys(patch).length > 0;
  const options = { params: { path: { account: account.id }, header: { 'If-Match': account.etag } }, headers: { 'Content-Type': 'application/merge-patch+json' } };
  const dry = useQuery({
    queryKey: ['dry-run', account.id, text],
    enabled: changed && !wrong && text === now,
    retry: false,
    queryFn: async () => dryBody(await api.PATCH('/v1/accounts/{account}', { ...options, params: { ...options.params, query: { dry_run: true } }, body: JSON.parse(text) as typeof patch })) as DryRun,
  });
  // What was refused is what was asked: a newer value has not been asked about yet.
  const refused = dry.error && text === now ? asApiError(dry.error) : null;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Change limits"
      lead="Empty is no limit, where the plan has none. A limit below what is in use is refused."
      act="Change limits"
      blocked={wrong ? 'A limit is not valid.' : changed ? (refused?.message ?? null) : 'Nothing is changed yet.'}
      call={call}
      onSubmit={async () => {
        const done = await call.run(async () => {
          await api.PATCH('/v1/accounts/{account}', { ...options, body: patch });
          await refresh('account', 'limits');
        }, patch);
        if (!done) return;
        noteDone('Limits changed.');
        onClose();
      }}
    >
      <div className="pair">
        {LIMITS.map((row) => {
          const form = forms[row.field];
          const set = (next: Partial<LimitForm>) => setForms((before) => ({ ...before, [row.field]: { ...before[row.field], ...next } }));
          const field = { label: row.name, value: form.text, onChange: (value: string) => set({ text: value }), error: limitProblem(form, row), help: poolHelp(pool, row.field, limitOf(account, row.field)) };
          return row.size ? <SizeField key={row.field} {...field} unit={form.unit} onUnit={(unit) => set({ unit })} /> : <CountField key={row.field} {...field} />;
        })}
      </div>
      {refused ? (
        <StateMark state="fault" size={14}>
          <Refusal error={refused} />
        </StateMark>
      ) : null}
      {dry.data?.warnings.map((warning) => (
        <p key={warning} className="small ink2">
          {warning}
        </p>
      ))}
    </FormDialog>
  );
}
