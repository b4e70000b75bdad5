import { IconBuilding, IconChevronRight, IconRipple } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import { useAccount, useOnboarding } from '../api/queries';
import { ownStreams } from '../lib/account-words';
import { stepsDone, STEPS } from '../onboarding/onboarding';
import { Brand } from '../ui/Page';
import { ACCOUNT_SECTIONS } from './account-pages';
import { AccountSwitcher } from './AccountSwitcher';
import { useHere } from './here';
import { NavFoot } from './NavFoot';
import { OfferCount } from './OfferCount';
import { ProblemMark } from './ProblemMark';
import { useSection } from './use-section';

const ICON = { size: 16, stroke: 1.6, 'aria-hidden': true } as const;

function GetStarted({ account, onGo }: { account: string; onGo?: () => void }) {
  const { data } = useOnboarding(account, false);
  if (!data || data.dismissed || stepsDone(data) >= STEPS.length) return null;
  return (
    <li>
      <Link className="nav-link" to="/accounts/$account/get-started" params={{ account }} onClick={onGo}>
        <IconRipple {...ICON} />
        Get started
        <span className="count">{`${stepsDone(data)}/${STEPS.length}`}</span>
      </Link>
    </li>
  );
}

export function NavBody({ onGo }: { onGo?: () => void }) {
  const here = useHere();
  const account = here.account.id;
  const usage = useAccount(account).data?.usage;
  const { section } = useSection();
  return (
    <div className="nav-body">
      <Link className="brand" to="/accounts/$account" params={{ account }} onClick={onGo}>
        <Brand />
      </Link>
      <AccountSwitcher />
      <ul>
        <GetStarted account={account} onGo={onGo} />
        {ACCOUNT_SECTIONS.map(({ text, icon: Icon, pages }) => (
          <li key={text}>
            <Link className="nav-link" to={pages[0].to} params={{ account }} activeOptions={{ exact: true }} aria-current={text === section?.text ? 'page' : undefined} title={pages.length > 1 ? pages.map((page) => page.text).join(', ') : undefined} onClick={onGo}>
              <Icon {...ICON} />
              {text}
              {text === 'Streams' && usage ? <span className="count">{ownStreams(usage)}</span> : null}
              {text === 'Access' ? <OfferCount account={account} /> : null}
              {text === 'Monitoring' ? <ProblemMark account={account} /> : null}
            </Link>
          </li>
        ))}
        <li className="nav-apart">
          <Link className="nav-link" to="/orgs/$org/projects" params={{ org: here.org.id }} title="Projects, members, API tokens, sign-in security, billing, audit log" onClick={onGo}>
            <IconBuilding {...ICON} />
            Organisation
            <IconChevronRight {...ICON} className="to-end" />
          </Link>
        </li>
      </ul>
      <NavFoot account={account} />
    </div>
  );
}
