import {
  IconArrowsExchange,
  IconBook2,
  IconBuilding,
  IconChecks,
  IconFileInvoice,
  IconHistory,
  IconScale,
  IconServer2,
} from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import type { ReactNode } from 'react';
import { Brand } from '../ui/Page';
import { Entrance, NoEntry } from './Entrance';
import { Shell } from './Shell';

const PAGES = [
  { to: '/staff/tenants', text: 'Tenants', icon: IconBuilding },
  { to: '/staff/approvals', text: 'Approvals', icon: IconChecks },
  { to: '/staff/capacity', text: 'Capacity', icon: IconServer2 },
  { to: '/staff/balancer', text: 'Balancer', icon: IconArrowsExchange },
  { to: '/staff/invoices', text: 'Invoices', icon: IconFileInvoice },
  { to: '/staff/books', text: 'Books', icon: IconBook2 },
  { to: '/staff/reconciliation', text: 'Reconciliation', icon: IconScale },
  { to: '/staff/audit', text: 'Staff audit log', icon: IconHistory },
] as const;

function StaffNav({ onGo }: { onGo?: () => void }) {
  return (
    <div className="nav-body">
      <Link className="brand" to="/" onClick={onGo}>
        <Brand />
      </Link>
      <h2>Staff</h2>
      <ul>
        {PAGES.map(({ to, text, icon: Icon }) => (
          <li key={to}>
            <Link className="nav-link" to={to} activeOptions={{ includeSearch: false }} onClick={onGo}>
              <Icon size={16} stroke={1.6} aria-hidden="true" />
              {text}
            </Link>
          </li>
        ))}
      </ul>
    </div>
  );
}

/** The frame of the staff area. The API checks the role on every call as well. */
export function StaffFrame({ banner }: { banner: ReactNode }) {
  return (
    <Entrance>
      {(me) =>
        me.staff ? (
          <Shell
            me={me}
            navLabel="Staff"
            nav={(onGo) => <StaffNav onGo={onGo} />}
            place={<li>Staff</li>}
            banner={banner}
          />
        ) : (
          <NoEntry title="This area is for staff">Your login does not have the staff role of this service.</NoEntry>
        )
      }
    </Entrance>
  );
}
