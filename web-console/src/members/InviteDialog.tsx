import { useState } from 'react';
import { api } from '../api/client';
import { useRefresh } from '../api/queries';
import { useProjects } from '../api/resources';
import type { Invitation, Member, Role } from '../api/types';
import { useOrgHere } from '../frame/here';
import { plural } from '../lib/format';
import { roleMeans, ROLES } from '../lib/roles';
import { readEmails } from '../lib/typed/lists';
import { problemOf, valueOf } from '../lib/typed/reading';
import { useCall } from '../lib/use-call';
import { Button } from '../ui/Button';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { LinesField, SelectField } from '../ui/FormFields';
import { noteDone } from '../ui/done-notes';

/** The whole organisation, or one of its projects. */
export function ScopeField({ value, onChange, help }: { value: string; onChange: (value: string) => void; help?: string }) {
  const { org } = useOrgHere();
  const projects = useProjects(org.id);
  return (
    <SelectField
      label="Scope"
      value={value}
      onChange={onChange}
      help={help}
      options={[{ value: '', label: `All of ${org.name}` }, ...(projects.data ?? []).map((project) => ({ value: project.id, label: `Project ${project.name}` }))]}
    />
  );
}

interface Props {
  opened: boolean;
  onClose: () => void;
  members: readonly Member[];
  invitations: readonly Invitation[];
}

export function InviteDialog({ opened, onClose, members, invitations }: Props) {
  const { org } = useOrgHere();
  const refresh = useRefresh();
  const call = useCall();
  const [typed, setTyped] = useState('');
  const [role, setRole] = useState<Role>('developer');
  const [project, setProject] = useState('');
  const reading = readEmails(typed.toLowerCase());
  const addresses = valueOf(reading) ?? [];
  const joined = addresses.filter((address) => members.some(({ email }) => email.toLowerCase() === address));
  const open = invitations.filter((one) => one.state === 'pending' && one.role === role && (one.project_id ?? '') === project && addresses.includes(one.email) && !joined.includes(one.email));
  const fresh = addresses.filter((address) => !joined.includes(address) && !open.some(({ email }) => email === address));
  const wrong = reading.state === 'empty' ? 'An address is needed.' : problemOf(reading);

  /** Takes the finished addresses out of the field, and closes the dialog when nothing is left to do. */
  const finish = (done: readonly string[]) => {
    const left = addresses.filter((address) => !done.includes(address));
    const over = left.every((address) => joined.includes(address));
    setTyped(over ? '' : left.join('\n'));
    if (over) onClose();
  };
  const invite = async () => {
    const sent: string[] = [];
    await call.run(async (key) => {
      try {
        for (const email of fresh) {
          const body = { email, role, ...(project ? { project_id: project } : {}) };
          await api.POST('/v1/orgs/{org}/invitations', { params: { path: { org: org.id }, header: { 'Idempotency-Key': `${key}-${sent.length}` } }, body });
          sent.push(email);
        }
      } finally {
        await refresh('invitations');
      }
    }, [fresh, role, project]);
    if (sent.length === 0) return;
    noteDone(sent.length === 1 ? `Invitation sent to ${sent[0]}.` : `${plural(sent.length, 'invitation')} sent.`);
    finish(sent);
  };
  const resend = async ({ id, email }: Invitation) => {
    const done = await call.run(async () => {
      await api.POST('/v1/invitations/{invitation}/actions/resend', { params: { path: { invitation: id } } });
      await refresh('invitations');
    });
    if (!done) return;
    noteDone(`Invitation sent to ${email} again.`);
    finish([email]);
  };

  return (
    <FormDialog
      opened={opened}
      onClose={onClose}
      title="Invite members"
      lead="Each gets a mail with a link that is good for 7 days. Only the owner of the address can accept."
      act={fresh.length > 1 ? `Invite ${plural(fresh.length, 'member')}` : 'Invite member'}
      blocked={wrong ?? (fresh.length ? null : 'There is no new address.')}
      call={call}
      onSubmit={invite}
    >
      <LinesField label="E-mail addresses" required autoFocus value={typed} onChange={setTyped} error={typed.trim() ? wrong : null} placeholder="ruben@example.com" help="One or several, separated by commas or lines." />
      {joined.length + open.length > 0 ? (
        <ul className="stack small" style={{ gap: 6 }} aria-label="Addresses that need no new invitation">
          {joined.map((address) => (
            <li key={address} className="break">
              {address} is a member already.
            </li>
          ))}
          {open.map((one) => (
            <li key={one.id} className="line">
              <span className="grow break">{one.email} is invited already.</span>
              <Button size="compact" aria-label={`Send again to ${one.email}`} blocked={call.busy ? 'A call is under way.' : null} onClick={() => void resend(one)}>
                Send again
              </Button>
            </li>
          ))}
        </ul>
      ) : null}
      <Choice label="Role" value={role} onChange={setRole} options={ROLES} help={roleMeans(role)} />
      <ScopeField value={project} onChange={setProject} />
    </FormDialog>
  );
}
