import { useState } from 'react';
import type { LimitName, LimitOverride, TenantDetail } from '../billing/billing-types';
import { api } from '../api/client';
import { hourText } from '../billing/model/calendar';
import { isSize, limitLabel, limitText, PLAN_LIMITS } from '../billing/model/limits';
import { type LimitForm, toLimitForm } from '../settings/limits-model';
import { currentClock } from '../lib/prefs';
import { readCount } from '../lib/typed/count';
import { problemOf, valueOf } from '../lib/typed/reading';
import { readSize } from '../lib/typed/size';
import { readTime } from '../lib/typed/time';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { Section } from '../ui/Page';
import { CountField, SizeField, TimeField } from '../ui/TypedFields';
import { useChange } from '../billing/use-change';
import { StaffDialog } from './parts';

interface DialogProps {
  detail: TenantDetail;
  limit: LimitName;
  onClose: () => void;
}

function OverrideDialog({ detail: { tenant, limits, overrides }, limit, onClose }: DialogProps) {
  const size = isSize(limit);
  const [form, setForm] = useState<LimitForm>(() => toLimitForm(limits[limit] ?? -1, size));
  const [expiry, setExpiry] = useState(overrides.find((entry) => entry.limit === limit)?.expires_at ?? '');
  const amount = size ? readSize(form.text, form.unit) : readCount(form.text);
  const end = readTime(expiry, currentClock());
  const field = {
    label: limitLabel(limit),
    value: form.text,
    onChange: (text: string) => setForm((old) => ({ ...old, text })),
    error: problemOf(amount),
  };
  return (
    <StaffDialog
      act="Set override"
      lead={`Replaces the plan's value for ${tenant.name}. Empty is no limit.`}
      problem={problemOf(amount) ?? problemOf(end)}
      onClose={onClose}
      send={async (note) => {
        const body = { value: valueOf(amount) ?? -1, expires_at: valueOf(end), note };
        await api.PUT('/v1/staff/tenants/{org}/overrides/{limit}', {
          params: { path: { org: tenant.id, limit } },
          body,
        });
        return `${limitLabel(limit)}: ${limitText(limit, body.value)}.`;
      }}
    >
      <div className="pair stacks">
        {size ? (
          <SizeField {...field} unit={form.unit} onUnit={(unit) => setForm((old) => ({ ...old, unit }))} />
        ) : (
          <CountField {...field} />
        )}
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

function OverrideNote({ override }: { override: LimitOverride }) {
  const until = override.expires_at ? `until ${hourText(override.expires_at)} UTC` : 'without an end';
  return (
    <span className="tiny ink3">
      Override {until}
      {override.note ? `: ${override.note}` : ''}
    </span>
  );
}

export function TenantLimits({ detail }: { detail: TenantDetail }) {
  const { tenant, limits, overrides } = detail;
  const [editing, setEditing] = useState<LimitName | null>(null);
  const { call, run, busy } = useChange();
  const remove = (limit: LimitName) =>
    run(limit, async () => {
      await api.DELETE('/v1/staff/tenants/{org}/overrides/{limit}', { params: { path: { org: tenant.id, limit } } });
      return `${limitLabel(limit)} follows the plan again.`;
    });
  return (
    <Section title="Limits">
      {call.error ? <ErrorLine error={call.error} /> : null}
      <table className="amounts">
        <caption className="vh">Limits and overrides</caption>
        <thead>
          <tr>
            <th>Limit</th>
            <th className="num from-desk">Allocated</th>
            <th className="num">Allowed</th>
            <th>
              <span className="vh">Actions</span>
            </th>
          </tr>
        </thead>
        <tbody>
          {PLAN_LIMITS.map(({ name, label }) => {
            const override = overrides.find((entry) => entry.limit === name);
            const used = tenant.used[name];
            return (
              <tr key={name}>
                <td>
                  <span className="two-lines">
                    {label}
                    {override ? <OverrideNote override={override} /> : null}
                  </span>
                </td>
                <td className="num ink2 from-desk">{used === undefined ? '–' : limitText(name, used)}</td>
                <td className={override ? 'num bold' : 'num'}>{limitText(name, limits[name] ?? -1)}</td>
                <td className="num">
                  <span className="line wrap" style={{ justifyContent: 'flex-end' }}>
                    {override ? (
                      <Button
                        size="compact"
                        look="ghost"
                        aria-label={`Remove override of ${label}`}
                        blocked={busy}
                        onClick={() => void remove(name)}
                      >
                        Remove
                      </Button>
                    ) : null}
                    <Button size="compact" aria-label={`Override ${label}`} onClick={() => setEditing(name)}>
                      Override
                    </Button>
                  </span>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
      {editing ? <OverrideDialog detail={detail} limit={editing} onClose={() => setEditing(null)} /> : null}
    </Section>
  );
}
