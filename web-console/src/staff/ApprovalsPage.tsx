import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../api/client';
import { useMe } from '../api/queries';
import { hourText } from '../billing/model/calendar';
import { MoreRows } from '../billing/parts';
import { useChange } from '../billing/use-change';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { CheckField } from '../ui/FormFields';
import { FormDialog } from '../ui/FormDialog';
import { Listing } from '../ui/Listing';
import { PageHead, Section } from '../ui/Page';
import { type StaffRequest, useStaffRequests } from './api';
import { PendingCredits } from './PendingCredits';
import { REQUESTS } from './request-words';

const title = ({ action, person_email: person, tenant_name: tenant }: StaffRequest) =>
  `${REQUESTS[action].act}: ${[person, tenant].filter(Boolean).join(' in ')}`;

function ApproveDialog({ request, onClose }: { request: StaffRequest; onClose: () => void }) {
  const { call, run } = useChange(onClose);
  const { act, effect } = REQUESTS[request.action];
  const approve = () =>
    run(request.id, async () => {
      await api.POST('/v1/staff/requests/{request}/actions/approve', { params: { path: { request: request.id } } });
      return 'The request is carried out.';
    });
  return (
    <FormDialog
      opened
      danger
      title={<span className="break">{title(request)}</span>}
      lead={effect}
      act={act}
      call={call}
      onSubmit={approve}
      onClose={onClose}
    >
      <p className="break">
        {request.requested_by} wrote: {request.note}
      </p>
    </FormDialog>
  );
}

function Summary({ request }: { request: StaffRequest }) {
  const { tenant_id: org, person_id: person, person_email: email } = request;
  return (
    <span className="two-lines">
      <span className="line wrap">
        <b>{REQUESTS[request.action].act}</b>
        {person && email ? (
          <Link className="break" to="/staff/people/$person" params={{ person }}>
            {email}
          </Link>
        ) : (
          <span className="mono">{person}</span>
        )}
        {org ? (
          <Link className="break" to="/staff/tenants/$org" params={{ org }}>
            {request.tenant_name}
          </Link>
        ) : null}
      </span>
      <span className="tiny ink3 break">
        {request.requested_by}: {request.note}
      </span>
      <span className="tiny ink3">
        {request.state === 'pending'
          ? `Expires ${hourText(request.expires_at)} UTC`
          : `Asked ${hourText(request.created_at)} UTC`}
      </span>
    </span>
  );
}

export function ApprovalsPage() {
  const [all, setAll] = useState(false);
  const query = useStaffRequests(all ? undefined : 'pending');
  const me = useMe().data?.user.email;
  const [approving, setApproving] = useState<StaffRequest | null>(null);
  const { call, run, busy } = useChange();
  const withdraw = ({ id }: StaffRequest) =>
    run(id, async () => {
      await api.POST('/v1/staff/requests/{request}/actions/withdraw', { params: { path: { request: id } } });
      return 'The request is withdrawn.';
    });
  const decision = (request: StaffRequest) =>
    request.state === 'pending' ? (
      <span className="line wrap" style={{ justifyContent: 'flex-end' }}>
        <Button
          size="compact"
          look="ghost"
          aria-label={`Withdraw ${title(request)}`}
          blocked={busy}
          onClick={() => void withdraw(request)}
        >
          Withdraw
        </Button>
        <Button
          size="compact"
          aria-label={`Approve ${title(request)}`}
          blocked={request.requested_by === me ? 'Another staff member must approve your request.' : null}
          onClick={() => setApproving(request)}
        >
          Approve
        </Button>
      </span>
    ) : (
      <span className="ink2 break">{[request.state, request.decided_by].filter(Boolean).join(' by ')}</span>
    );
  return (
    <div className="narrow-page">
      <PageHead
        tab="Approvals"
        title="Approvals"
        facts={<span>Actions that wait for a second staff member. A request expires after three days.</span>}
      />
      <PendingCredits />
      <Section title="Requests">
        <div className="toolbar">
          <CheckField checked={all} onChange={setAll} text="Show ended requests too" />
        </div>
        {call.error ? <ErrorLine error={call.error} /> : null}
        <Listing
          query={query}
          what="the requests"
          columns={['Request', 'Decision']}
          empty={<p className="ink2">No request waits for approval.</p>}
        >
          {(requests) => (
            <table className="amounts">
              <caption className="vh">Requests, newest first</caption>
              <thead>
                <tr>
                  <th>Request</th>
                  <th className="num">Decision</th>
                </tr>
              </thead>
              <tbody>
                {requests.map((request) => (
                  <tr key={request.id}>
                    <td>
                      <Summary request={request} />
                    </td>
                    <td className="num">{decision(request)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          )}
        </Listing>
        <MoreRows query={query} what="requests" />
      </Section>
      {approving ? <ApproveDialog request={approving} onClose={() => setApproving(null)} /> : null}
    </div>
  );
}
