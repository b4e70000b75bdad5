import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { useLimits } from './api';
import type { Ceiling, Limits, OrgLimit } from './billing-types';
import { useAccount, useTree } from '../api/queries';
import { usePrincipal } from '../api/resources';
import { denied, useAllowedIn } from '../frame/permissions';
import { dayText } from './model/calendar';
import { exactLimitText, inPlanOrder, isOver, leftText, limitLabel, limitText, overrideText } from './model/limits';
import { leftWords, roomOf, takenWords } from '../lib/capacity';
import { share } from '../lib/format';
import { ButtonLink } from '../ui/Button';
import { LevelTube } from '../ui/LevelTube';
import { Listing } from '../ui/Listing';
import { PageHead, Section } from '../ui/Page';
import { RowButton } from '../ui/RowButton';
import { StateMark } from '../ui/StateMark';
import { Exact } from '../ui/Tip';
import { useOrg } from './use-org';

const COUNTED: Record<string, string> = {
  accounts: 'Each account counts as one.',
  projects: 'Each project counts as one.',
  members: 'Members and open invitations count as one each.',
};

function Amount({ limit, amount }: { limit: Ceiling; amount: number }) {
  const text = limitText(limit.name, amount);
  return <Exact value={text} exact={exactLimitText(limit.name, amount)} />;
}

function Override({ limit }: { limit: Ceiling }) {
  const text = overrideText(limit);
  if (!text) return <span className="ink3">none</span>;
  return (
    <>
      {text}
      {limit.override_expires_at ? <div className="tiny ink3">until {dayText(limit.override_expires_at)}</div> : null}
    </>
  );
}

const MEDIA: Record<string, 'storage' | 'memory'> = { storage_bytes: 'storage', memory_bytes: 'memory' };

/** Each account's usage takes a request, so a longer list goes without. */
const MOST_WITH_USAGE = 10;

function Usage({ account, medium }: { account: string; medium: 'storage' | 'memory' }) {
  const { data } = useAccount(account);
  const room = data && roomOf(data, medium);
  return room ? <div className="tiny ink3">{`${takenWords(room)}, ${leftWords(room)}`}</div> : null;
}

/** The shares of the accounts in one pooled limit. */
function Shares({ org, limit }: { org: string; limit: OrgLimit }) {
  const tree = useTree().data;
  const principal = usePrincipal().data;
  if (COUNTED[limit.name]) return <p className="ink2">{COUNTED[limit.name]}</p>;
  const medium = limit.parts.length <= MOST_WITH_USAGE && MEDIA[limit.name];
  const unseen = limit.used - limit.parts.reduce((sum, part) => sum + Math.max(0, part.amount), 0);
  return (
    <ul className="shares" aria-label={`Shares of ${limitLabel(limit.name).toLowerCase()}`}>
      {limit.parts.map((part) => {
        const project = tree?.find((entry) => entry.account.id === part.id)?.project;
        return (
          <li key={part.id}>
            <span className="break">
              <span className="mono">{part.name}</span>{' '}
              {project ? <span className="ink3">in project {project.name}</span> : null}
              {project && medium ? <Usage account={part.id} medium={medium} /> : null}
            </span>
            <span className="num">
              <Amount limit={limit} amount={part.amount} />
            </span>
            {project && !denied(principal, org, project.id, 'accounts:write') ? (
              <Link
                to="/accounts/$account/settings"
                params={{ account: part.id }}
                search={{ edit: 'limits' }}
                aria-label={`Change share of ${part.name}`}
              >
                Change share
              </Link>
            ) : null}
          </li>
        );
      })}
      {unseen > 0 ? (
        <li>
          <span className="ink2">Other accounts</span>
          <span className="num">{limitText(limit.name, unseen)}</span>
        </li>
      ) : null}
      {limit.parts.length === 0 && unseen <= 0 ? <li className="ink2">No account has a share.</li> : null}
    </ul>
  );
}

function PoolRow({ org, limit, first }: { org: string; limit: OrgLimit; first: boolean }) {
  const [opened, setOpened] = useState(first);
  const over = isOver(limit);
  const plan = limitText(limit.name, limit.plan_allowed);
  const override = overrideText(limit);
  return (
    <>
      <tr>
        <td>
          <RowButton opened={opened} onToggle={() => setOpened(!opened)}>
            {limitLabel(limit.name)}
          </RowButton>
          <div className="only-phone tiny ink3">
            Plan {plan}
            {override ? `, override ${override}` : ''}, allocated {limitText(limit.name, limit.used)}
          </div>
        </td>
        <td className="num from-desk">
          <Amount limit={limit} amount={limit.plan_allowed} />
        </td>
        <td className="num from-desk">
          <Override limit={limit} />
        </td>
        <td className="num from-desk">
          <Amount limit={limit} amount={limit.used} />
        </td>
        <td className="num bold">{over ? <StateMark state="watch">{leftText(limit)}</StateMark> : leftText(limit)}</td>
        <td className="from-desk">
          {limit.allowed < 0 ? null : (
            <LevelTube thin percent={over ? 100 : share(limit.used, limit.allowed)} tone={over ? 'watch' : 'water'} />
          )}
        </td>
      </tr>
      {opened ? (
        <tr>
          <td colSpan={6} className="opened">
            <Shares org={org} limit={limit} />
          </td>
        </tr>
      ) : null}
    </>
  );
}

function Tables({ org, data }: { org: string; data: Limits }) {
  const limits = inPlanOrder(data.limits);
  const pooled = limits.filter((limit) => limit.scope === 'organization');
  return (
    <div className="narrow-page">
      <Section first title="Pool of the organisation" aside="storage counts every replica, the archive one copy">
        {pooled.some(isOver) ? (
          <p className="ink2 small finding">
            More is allocated than the plan allows. Everything keeps working, but what is over cannot be raised.
          </p>
        ) : null}
        <table className="worded">
          <caption className="vh">Pooled limits</caption>
          <thead>
            <tr>
              <th>Limit</th>
              <th className="num from-desk">Plan</th>
              <th className="num from-desk">+ Override</th>
              <th className="num from-desk">− Allocated to accounts</th>
              <th className="num">= Unallocated</th>
              <th className="from-desk" style={{ width: 140 }}>
                <span className="vh">Share allocated</span>
              </th>
            </tr>
          </thead>
          <tbody>
            {pooled.map((limit, i) => (
              <PoolRow key={limit.name} org={org} limit={limit} first={i === 0} />
            ))}
          </tbody>
        </table>
      </Section>
      <Section title="Maximum per account" aside="rates hold on each node">
        <table>
          <caption className="vh">Ceilings of each account</caption>
          <thead>
            <tr>
              <th>Limit</th>
              <th className="num">Plan</th>
              <th className="num">+ Override</th>
              <th className="num">= At most</th>
            </tr>
          </thead>
          <tbody>
            {[...limits.filter((limit) => limit.scope === 'account'), ...data.rate_limits].map((limit) => (
              <tr key={limit.name}>
                <td>{limitLabel(limit.name)}</td>
                <td className="num">{limitText(limit.name, limit.plan_allowed)}</td>
                <td className="num">
                  <Override limit={limit} />
                </td>
                <td className="num bold">
                  <Amount limit={limit} amount={limit.allowed} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </Section>
    </div>
  );
}

export function LimitsPage() {
  const { org } = useOrg();
  const query = useLimits(org);
  const mayBill = useAllowedIn(org, 'billing:read');
  const plan = query.data?.plan;
  return (
    <>
      <PageHead
        tab="Limits"
        title="Limits"
        facts={
          <span>
            {plan ? `${plan.name} plan. ` : ''}Accounts share one pool, and the broker holds each to its share.
          </span>
        }
        actions={
          mayBill && plan ? (
            <ButtonLink to="/orgs/$org/billing/plan" params={{ org }}>
              Compare plans
            </ButtonLink>
          ) : null
        }
      />
      <Listing query={query} what="limits" columns={['Limit', 'Plan', 'Unallocated']}>
        {(data) => <Tables org={org} data={data} />}
      </Listing>
    </>
  );
}
