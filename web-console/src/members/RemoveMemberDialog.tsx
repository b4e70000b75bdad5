import { api, body } from '../api/client';
import { useRefresh } from '../api/queries';
import type { Member } from '../api/types';
import { useQuery } from '../api/use-query';
import { useOrgHere } from '../frame/here';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { readSecrets, useSecretsChoice } from '../ui/SecretsChoice';

/** Removes a member, or oneself. */
export function RemoveMemberDialog({ member, onClose }: { member: Member; onClose: () => void }) {
  const { org, me } = useOrgHere();
  const refresh = useRefresh();
  const leaving = member.id === me.user.id;
  const path = { org: org.id, member: member.id };
  const secrets = useQuery({
    queryKey: ['member-secrets', org.id, member.id],
    queryFn: () =>
      readSecrets(async (query) =>
        body(await api.GET('/v1/orgs/{org}/members/{member}/secrets', { params: { path, query } })),
      ),
    gcTime: 0,
  });
  const choice = useSecretsChoice(
    secrets,
    leaving,
    <p className="small ink2">
      {leaving ? 'You' : 'They'} issued no credential and made no token of a service account that still works.
    </p>,
  );

  const remove = async () => {
    const revoked = await choice.settle((query) =>
      api.DELETE('/v1/orgs/{org}/members/{member}', { params: { path, query, header: { 'If-Match': member.etag } } }),
    );
    await refresh('members', 'role-assignments', 'tree', 'tokens', 'org-tokens', 'users');
    noteDone(`${member.name || member.email} removed from ${org.name}.${revoked}`);
  };

  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={leaving ? 'Leave organisation' : 'Remove member'}
      name={member.email}
      impact={[{ what: 'Roles taken away', figure: member.role ?? 'in projects' }]}
      consequence={`Sessions and personal tokens in ${org.name} end at once. A new invitation brings the person back.`}
      unready={choice.blocked}
      onConfirm={remove}
    >
      {choice.fields}
    </DangerDialog>
  );
}
