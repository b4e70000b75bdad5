import { useLocation } from '@tanstack/react-router';
import { useLimits } from '../billing/api';
import { useOrganization } from '../api/organization';
import { useAccount } from '../api/queries';
import type { Project } from '../api/types';
import { type Banner, standingBanner, throttleBanner } from '../billing/model/standing';
import { ButtonLink } from '../ui/Button';
import { Note } from '../ui/states';
import { AccountState } from './AccountState';
import { useHere } from './here';
import { useAllowedIn } from './permissions';

function useStandingBanner(org: string, project?: Project): Banner | null {
  const { data } = useLimits(org);
  if (!data) return null;
  const ofProject = data.project_restrictions.find((entry) => entry.project_id === project?.id);
  const standing = standingBanner(data.standing, project && ofProject && { ...ofProject, name: project.name });
  return standing?.tone === 'fault' ? standing : (throttleBanner(data.throttles, project) ?? standing);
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
  const banner = useStandingBanner(org);
  const limits = useLimits(org).data;
  if (useOrganization(org).data?.state === 'closed') {
    const overdue = limits?.standing.state === 'past_due' || limits?.standing.reason === 'payment_overdue';
    const closed: Banner = {
      tone: overdue ? 'fault' : 'watch',
      stopsAll: true,
      title: 'This organisation is closed.',
      text: overdue ? 'An invoice is still unpaid.' : 'Its accounts are deleted.',
      remedy: limits?.plan ? { page: 'invoices', act: 'Open invoices' } : null,
    };
    return <StandingNote org={org} banner={closed} />;
  }
  return banner ? <StandingNote org={org} banner={banner} /> : null;
}

/** One banner, worst first: all clients stopped, then an account out of service, then any other restriction. */
export function AccountBanner({ orgWide }: { orgWide: boolean }) {
  const here = useHere();
  const banner = useStandingBanner(here.org.id, here.project);
  const { state } = useAccount(here.account.id).data ?? here.account;
  if (!orgWide && state !== 'active' && !banner?.stopsAll) return <AccountState />;
  return banner ? <StandingNote org={here.org.id} banner={banner} /> : null;
}
