import { Link } from '@tanstack/react-router';
import { type AccessCheck, type AccessQuery, useAccessCheck } from './api';
import { literalProblem, subjectProblem } from '../lib/subject';
import { SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { Empty, Note } from '../ui/states';
import { AddressField, useAddress, UserField } from './parts';
import { decision } from './words';

const ACTIONS = [
  { value: 'publish', label: 'Publish' },
  { value: 'subscribe', label: 'Subscribe' },
];

export function AccessTab() {
  const { account, search, change } = useAddress();
  const { user = '', subject = '' } = search;
  const action = search.action === 'subscribe' ? 'subscribe' : 'publish';
  const problem = subject ? (action === 'publish' ? literalProblem : subjectProblem)(subject) : null;
  const queue = action === 'subscribe' && search.queue ? { queue: search.queue } : {};
  const question: AccessQuery | null = user && subject && !problem ? { action, subject, ...queue } : null;
  const check = useAccessCheck(user, question);
  return (
    <>
      <div className="toolbar with-fields">
        <UserField none="Choose a user" />
        <SelectField label="Action" value={action} options={ACTIONS} onChange={(next) => change({ action: next })} />
        <AddressField
          label="Subject"
          mono
          subject
          placeholder="orders.new"
          value={subject}
          error={problem}
          onChange={(next) => change({ subject: next })}
        />
        {action === 'subscribe' ? (
          <AddressField
            label="Queue group"
            mono
            optional
            value={search.queue}
            onChange={(next) => change({ queue: next })}
          />
        ) : null}
      </div>
      {question ? (
        <Listing query={check} what="the permission" columns={['Answer']} rows={1}>
          {(answer) => <Answer account={account} question={question} check={answer} />}
        </Listing>
      ) : (
        <Empty title="May this user publish or subscribe here?" drawing={false}>
          <p className="ink2">Choose a user and type a subject. The broker answers with the rule that decides.</p>
        </Empty>
      )}
    </>
  );
}

function Answer({ account, question, check }: { account: string; question: AccessQuery; check: AccessCheck }) {
  const remarks = [
    check.mapped_to && `A mapping turns the subject into ${check.mapped_to}, and permissions judge that one.`,
    check.withheld.length > 0 && `Deny rules keep these messages from the subscription: ${check.withheld.join(', ')}.`,
    check.replies_allowed && 'The user may still use it to reply to a request that it has received.',
    check.credential === 'none' &&
      'The user has no valid credential, so it cannot connect. This answer is for its next one.',
    check.credential === 'disabled' && 'The user is disabled, so it cannot connect.',
    check.syncing && 'A change of the group is on its way to the broker, and may change this answer.',
  ].filter((remark) => typeof remark === 'string');
  return (
    <div className="access-answer break">
      <Note
        tone={check.allowed ? 'steady' : 'fault'}
        role="status"
        title={
          <>
            {check.allowed ? 'May' : 'May not'} {question.action} to <span className="mono">{question.subject}</span>
          </>
        }
      >
        {decision(check)}
      </Note>
      {remarks.map((remark) => (
        <p key={remark} className="ink2">
          {remark}
        </p>
      ))}
      <p>
        {check.rule?.source === 'default_permissions' ? (
          <Link to="/accounts/$account/settings" params={{ account }}>
            Open the default permissions
          </Link>
        ) : (
          <Link to="/accounts/$account/credentials" params={{ account }} search={{ tab: 'groups' }}>
            Open the group {check.signing_key_group_name}
          </Link>
        )}
      </p>
    </div>
  );
}
