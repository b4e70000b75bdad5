import { IconSearch } from '@tabler/icons-react';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import type { Standing, Tenant } from '../billing/billing-types';
import { useTenants } from './api';
import { limitText } from '../billing/model/limits';
import { STATES } from '../billing/model/standing';
import { money } from '../lib/money';
import { useDebounced } from '../lib/use-debounced';
import { PageHead } from '../ui/Page';
import { Empty, NoMatch } from '../ui/states';
import { TrimmedInput } from '../ui/TrimmedInput';
import { BillingRead, MoreRows } from '../billing/parts';
import { StandingMark } from './parts';

function TenantTable({ tenants }: { tenants: readonly Tenant[] }) {
  return (
    <table className="amounts">
      <caption className="vh">Tenants</caption>
      <thead>
        <tr>
          <th>Organisation</th>
          <th className="from-desk">Plan</th>
          <th>State</th>
          <th className="num from-wide">Accounts</th>
          <th className="num from-desk">Storage</th>
          <th className="num from-wide">Connections</th>
          <th className="num from-desk">This month</th>
          <th className="num from-desk">To pay</th>
        </tr>
      </thead>
      <tbody>
        {tenants.map((tenant) => (
          <tr key={tenant.id}>
            <td>
              <span className="two-lines">
                <Link to="/staff/tenants/$org" params={{ org: tenant.id }}>
                  {tenant.name}
                </Link>
                <span className="tiny ink3">{tenant.owner_emails.join(', ')}</span>
                <span className="tiny ink3 only-phone">
                  {tenant.plan.name}, {money(tenant.month_to_date, tenant.currency)} this month
                </span>
              </span>
            </td>
            <td className="from-desk">{tenant.plan.name}</td>
            <td>
              <StandingMark standing={tenant.standing} />
            </td>
            <td className="num from-wide">{limitText('accounts', tenant.used.accounts ?? 0)}</td>
            <td className="num from-desk">{limitText('storage_bytes', tenant.used.storage_bytes ?? 0)}</td>
            <td className="num from-wide">{limitText('connections', tenant.used.connections ?? 0)}</td>
            <td className="num from-desk">{money(tenant.month_to_date, tenant.currency)}</td>
            <td className={`num from-desk ${tenant.balance_due > 0 ? 'bold' : 'ink3'}`}>
              {money(tenant.balance_due, tenant.currency)}
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

export function TenantsPage() {
  const search = useSearch({ from: '/staff/tenants/' });
  const navigate = useNavigate({ from: '/staff/tenants/' });
  const set = (change: typeof search) => void navigate({ search: { ...search, ...change }, replace: true });
  // The field keeps its own text: the address follows a moment later, which would move the caret.
  const [text, setText] = useState(search.q ?? '');
  const find = (q: string) => {
    setText(q);
    set({ q: q || undefined });
  };
  const query = useTenants({ query: useDebounced(text, 300) || undefined, state: search.state });
  const filters = [
    ...(text ? [{ name: 'text', value: text, onRemove: () => find('') }] : []),
    ...(search.state
      ? [{ name: 'state', value: STATES[search.state].word, onRemove: () => set({ state: undefined }) }]
      : []),
  ];
  const clear = () => {
    setText('');
    set({ q: undefined, state: undefined });
  };
  const empty = filters.length ? (
    <NoMatch title="No tenant matches" filters={filters} onClear={clear}>
      The search looks at names, ids and owners' addresses.
    </NoMatch>
  ) : (
    <Empty title="No tenant yet" drawing={false}>
      <p className="ink2">Each organisation that signs up appears here.</p>
    </Empty>
  );
  return (
    <>
      <PageHead
        tab="Tenants"
        title="Tenants"
        facts={<span>Storage and connections are what a tenant has handed out to its accounts.</span>}
      />
      <div className="toolbar">
        <span className="input quiet fill" style={{ width: 300 }}>
          <IconSearch size={15} stroke={1.6} aria-hidden="true" />
          <TrimmedInput
            aria-label="Search tenants"
            placeholder="Name, id or owner's address"
            value={text}
            onChange={find}
          />
        </span>
        <span className="input quiet fill" style={{ width: 180 }}>
          <select
            aria-label="State"
            value={search.state ?? ''}
            onChange={(event) => set({ state: (event.target.value as Standing['state']) || undefined })}
          >
            <option value="">Every state</option>
            {Object.entries(STATES).map(([state, { word }]) => (
              <option key={state} value={state}>
                {word}
              </option>
            ))}
          </select>
        </span>
      </div>
      <BillingRead query={query} what="tenants" columns={['Organisation', 'Plan', 'State']} empty={empty}>
        {(tenants) => <TenantTable tenants={tenants} />}
      </BillingRead>
      <MoreRows query={query} what="tenants" />
    </>
  );
}
