import { IconArrowLeft } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import type { Account, Membership } from '../api/types';
import { Brand } from '../ui/Page';
import { isBillingPage, ORG_PAGES } from './org-pages';
import { useAllowedIn } from './permissions';

interface Props {
  org: Membership;
  /** The account that was open last. An organisation may have none. */
  account?: Account;
  onGo?: () => void;
}

export function OrgNav({ org, account, onGo }: Props) {
  const mayBill = useAllowedIn(org.id, 'billing:read');
  return (
    <div className="nav-body">
      <Link className="brand" to="/" onClick={onGo}>
        <Brand />
      </Link>
      {account ? (
        <ul>
          <li>
            <Link className="nav-link" to="/accounts/$account" params={{ account: account.id }} onClick={onGo}>
              <IconArrowLeft size={16} stroke={1.6} aria-hidden="true" />
              <span className="cut">Back to account {account.name}</span>
            </Link>
          </li>
        </ul>
      ) : null}
      <p className="nav-title">
        <span className="label">Organisation</span>
        <b className="cut">{org.name}</b>
      </p>
      <ul>
        {ORG_PAGES.filter(({ to }) => mayBill || !isBillingPage(to)).map(({ to, text, icon: Icon }) => (
          <li key={to}>
            <Link
              className="nav-link"
              to={to}
              params={{ org: org.id }}
              activeOptions={{ includeSearch: false }}
              onClick={onGo}
            >
              <Icon size={16} stroke={1.6} aria-hidden="true" />
              {text}
            </Link>
          </li>
        ))}
      </ul>
    </div>
  );
}
