import { useLocation } from '@tanstack/react-router';
import { useLimits } from '../billing/api';
import { useOrganization } from '../api/organization';
import { useAccount } from '../api/queries';
import type { Project } from '../api/types';
import type { Limits } from '../billing/billing-types';
import { type Banner, HOLD_BANNER, limitsBanner, standingBanner, throttleBanner } from '../billing/model/standing';
import { ButtonLink } from '../ui/Button';
import { Note } from '../ui/states';
import { AccountState } from './AccountState';
import { useHere } from './here';
import { useAllowedIn } from './permissions';

function closedBanner(limits?: Limits): Banner {
  const overdue = limits?.standing.state === 'past_due' || limits?.standing.reason === 'payment_overdue';
  return {
    tone: overdue ? 'fault' : 'watch',
    stopsAll: true,
    title: 'This organisation is closed.',
    text: overdue ? 'An invoice is still unpaid.' : 'Its accounts are deleted.',
    remedy: limits?.plan ? { page: 'invoices', act: 'Open invoices' } : null,
  };
}

/** The worst restriction, and the lowered limits while clients can connect. */
function useBanners(org: string, project?: Project): Banner[] {
  const { data } = useLimits(org);
  if (useOrganization(org).data?.state === 'closed') return [closedBanner(data)];
  if (!data) return [];
  if (data.held) return [HOLD_BANNER];
  const ofProject = data.project_restrictions.find((entry) => entry.project_id === project?.id);
  const standing = standingBanner(data.standing, project && ofProject && { ...ofProject, name: project.name });
  const worst = standing?.tone === 'fault' ? standing : (throttleBanner(data.throttles, project) ?? standing);
  return [worst, worst?.stopsAll ? null : limitsBanner(data)].filter((banner) => banner !== null);
}

function StandingNote({ org, banner: { tone, title, text, remedy } }: { org: string; banner: Banner }) {
  const mayBill = useAllowedIn(org, 'billing:read');
  const there = useLocation().pathname.endsWith(`/billing/${remedy?.page}`);
  const action =
    remedy && mayBill && !there ? (
      <ButtonLink size="compact" to={`/orgs/$org/billing/${remedy.page}`} params={{ org }}>
        {remedy.act}
      </ButtonLink>
    ) : null;
  return (
    <Note tone={tone} role="status" title={title} actions={action}>
      {text} {remedy && !mayBill ? 'Ask an owner, an admin or a member with the billing role.' : null}
    </Note>
  );
}

export function OrgBanner({ org }: { org: string }) {
  return useBanners(org).map((banner) => <StandingNote key={banner.title} org={org} banner={banner} />);
}

/** Worst first: all clients stopped, then an account out of service, then any other restriction. */
export function AccountBanner({ orgWide }: { orgWide: boolean }) {
  const here = useHere();
  const banners = useBanners(here.org.id, here.project);
  const { state } = useAccount(here.account.id).data ?? here.account;
  if (!orgWide && state !== 'active' && !banners[0]?.stopsAll) return <AccountState />;
  return banners.map((banner) => <StandingNote key={banner.title} org={here.org.id} banner={banner} />);
}
