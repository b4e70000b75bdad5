import { IconCloudDataConnection, IconFolders, IconGauge, IconLock, IconReceipt, IconRipple, type IconStack2 } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import { useAdvisor } from '../advisor/api';
import { useAccount, useOnboarding } from '../api/queries';
import { bytes, bytesOf, plural, share } from '../lib/format';
import { stepsDone, STEPS } from '../onboarding/onboarding';
import { LevelTube } from '../ui/LevelTube';
import { Brand } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { ACCOUNT_PAGES, type AccountPage } from './account-pages';
import { AccountSwitcher } from './AccountSwitcher';
import { ownStreams, storageLimit } from '../lib/account-words';
import { useHere } from './here';
import { useAllowedIn } from './permissions';

const FINDINGS_INTERVAL_MS = 60_000;

interface Item {
  to: AccountPage;
  text: string;
  icon: typeof IconStack2;
  count?: string | number | undefined;
  /** Findings that are warnings or worse. */
  warnings?: number;
  exact?: boolean;
}

function NavItem({ item, account, onGo }: { item: Item; account: string; onGo?: (() => void) | undefined }) {
  const Icon = item.icon;
  return (
    <li>
      <Link className="nav-link" to={item.to} params={{ account }} activeOptions={{ exact: item.exact ?? false, includeSearch: false }} onClick={onGo}>
        <Icon size={16} stroke={1.6} aria-hidden="true" />
        {item.text}
        {item.count !== undefined ? <span className="count">{item.count}</span> : null}
        {item.warnings ? (
          <span className="to-end line" title={plural(item.warnings, 'warning')}>
            <StateMark state="watch" size={10} hidden={plural(item.warnings, 'warning')} />
          </span>
        ) : null}
      </Link>
    </li>
  );
}

export function OrgNav({ org, onGo }: { org: string; onGo?: () => void }) {
  const mayBill = useAllowedIn(org, 'billing:read');
  return (
    <div>
      <h2>Organisation</h2>
      <ul className="paired">
        <li>
          <Link className="nav-link" to="/orgs/$org/projects" params={{ org }} onClick={onGo}>
            <IconFolders size={16} stroke={1.6} aria-hidden="true" />
            Projects
          </Link>
        </li>
        <li>
          <Link className="nav-link" to="/orgs/$org/limits" params={{ org }} onClick={onGo}>
            <IconGauge size={16} stroke={1.6} aria-hidden="true" />
            Limits
          </Link>
        </li>
        <li>
          <Link className="nav-link" to="/orgs/$org/sign-in" params={{ org }} onClick={onGo}>
            <IconLock size={16} stroke={1.6} aria-hidden="true" />
            Sign-in
          </Link>
        </li>
        {mayBill ? (
          <li>
            <Link className="nav-link" to="/orgs/$org/billing" params={{ org }} onClick={onGo}>
              <IconReceipt size={16} stroke={1.6} aria-hidden="true" />
              Billing
            </Link>
          </li>
        ) : null}
      </ul>
    </div>
  );
}

export function NavBody({ onGo }: { onGo?: () => void }) {
  const here = useHere();
  const id = here.account.id;
  const account = useAccount(id);
  const onboarding = useOnboarding(id, false);
  const findings = useAdvisor(id, FINDINGS_INTERVAL_MS).data;
  const usage = account.data?.usage;
  const limit = account.data ? storageLimit(account.data) : -1;
  const done = onboarding.data ? stepsDone(onboarding.data) : 0;
  const starting = onboarding.data && !onboarding.data.dismissed && done < STEPS.length;

  const pagesOf = (group: string | null): Item[] =>
    ACCOUNT_PAGES.filter((page) => page.group === group).map((page) => ({
      ...page,
      warnings: findings && page.to === '/accounts/$account/advisor' ? findings.critical + findings.warning : 0,
      exact: page.to === '/accounts/$account',
      count: usage && page.to === '/accounts/$account/streams' ? ownStreams(usage) : undefined,
    }));
  const top: Item[] = [
    ...(starting
      ? [{ to: '/accounts/$account/get-started', text: 'Get started', icon: IconRipple, count: `${done}/${STEPS.length}` } as Item]
      : []),
    ...pagesOf(null),
  ];
  const groups = ['Data', 'Access', 'Operate'].map((title) => [title, pagesOf(title)] as const);
  return (
    <div className="nav-body">
      <Link className="brand" to="/accounts/$account" params={{ account: id }} onClick={onGo}>
        <Brand />
      </Link>
      <AccountSwitcher />
      <ul>
        {top.map((item) => (
          <NavItem key={item.text} item={item} account={id} onGo={onGo} />
        ))}
      </ul>
      {groups.map(([title, items]) => (
        <div key={title}>
          <h2>{title}</h2>
          <ul className={title === 'Operate' ? 'paired' : undefined}>
            {items.map((item) => (
              <NavItem key={item.text} item={item} account={id} onGo={onGo} />
            ))}
          </ul>
        </div>
      ))}
      <OrgNav org={here.org.id} onGo={onGo} />
      {usage ? (
        <div className="nav-foot">
          <div className="line small">
            <span className="label">Storage</span>
            <span className="to-end ink2">
              {limit >= 0 ? bytesOf(usage.storage_bytes, limit) : `${bytes(usage.storage_bytes)}, no limit`}
            </span>
          </div>
          {limit >= 0 ? <LevelTube percent={share(usage.storage_bytes, limit)} thin /> : null}
          {usage.connections !== null ? (
            <div className="tiny ink3 line" style={{ marginTop: 6 }}>
              <IconCloudDataConnection size={13} stroke={1.6} aria-hidden="true" />
              {usage.connections === 1 ? '1 connection now' : `${usage.connections} connections now`}
            </div>
          ) : null}
        </div>
      ) : null}
    </div>
  );
}
