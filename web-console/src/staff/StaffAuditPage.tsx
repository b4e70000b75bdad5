import { Link } from '@tanstack/react-router';
import type { StaffAuditEvent } from '../billing/billing-types';
import { useStaffAudit } from './api';
import { dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { StateMark } from '../ui/StateMark';
import { MoreRows } from '../billing/parts';

function detailsText(details: StaffAuditEvent['details']): string {
  return Object.entries(details)
    .filter(([, value]) => value !== null)
    .map(([name, value]) => {
      const label = name === 'amount' ? 'amount in minor units' : name.replaceAll('_', ' ');
      return `${label}: ${typeof value === 'string' ? value : JSON.stringify(value)}`;
    })
    .join(' · ');
}

function Row({ event, withTenant }: { event: StaffAuditEvent; withTenant: boolean }) {
  const time = dateTime(event.time, usePrefs().zone);
  return (
    <tr>
      <td className="ink3 nowrap from-desk">{time}</td>
      <td>
        <span className="two-lines">
          <span className="line wrap">
            <span className="mono">{event.action}</span>
            {event.result === 'failure' ? <StateMark state="fault">refused</StateMark> : null}
            {event.result === 'unknown' ? <StateMark state="watch">result unknown</StateMark> : null}
            {withTenant && event.org_id ? (
              <Link className="mono" to="/staff/tenants/$org" params={{ org: event.org_id }}>
                {event.org_id}
              </Link>
            ) : null}
          </span>
          <span className="tiny ink3">{detailsText(event.details)}</span>
          <span className="tiny ink3 only-phone">
            {time}, {event.actor}
          </span>
        </span>
      </td>
      <td className="ink2 from-desk">{event.actor}</td>
    </tr>
  );
}

/** What staff did to one tenant, or to all. */
export function StaffAudit({ org }: { org?: string }) {
  const query = useStaffAudit(org);
  return (
    <Listing
      query={query}
      what="the staff audit log"
      columns={['Time', 'Action', 'Actor']}
      empty={<p className="ink2">Staff have changed nothing yet.</p>}
    >
      {(events) => (
        <>
          <table className="amounts">
            <caption className="vh">Changes by staff, newest first</caption>
            <thead>
              <tr>
                <th className="from-desk">Time</th>
                <th>Action</th>
                <th className="from-desk">Actor</th>
              </tr>
            </thead>
            <tbody>
              {events.map((event) => (
                <Row key={event.id} event={event} withTenant={!org} />
              ))}
            </tbody>
          </table>
          <MoreRows query={query} what="changes" />
        </>
      )}
    </Listing>
  );
}

export function StaffAuditPage() {
  return (
    <>
      <PageHead
        tab="Staff audit log"
        title="Staff audit log"
        facts={<span>A tenant sees the changes that concern it in its own audit log, without the notes.</span>}
      />
      <StaffAudit />
    </>
  );
}
