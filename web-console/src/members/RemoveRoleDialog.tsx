import type { ReactElement } from 'react';
import { api, body } from '../api/client';
import { useRefresh } from '../api/queries';
import type { RoleAssignment } from '../api/types';
import { useQuery } from '../api/use-query';
import { useOrgHere } from '../frame/here';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { readSecrets, useSecretsChoice } from '../ui/SecretsChoice';

interface Props {
  assignment: RoleAssignment;
  /** The role's scope in words. */
  where: string;
  onClose: () => void;
}

export function RemoveRoleDialog({ assignment, where, onClose }: Props): ReactElement {
  const { me } = useOrgHere();
  const refresh = useRefresh();
  const { principal, role, etag } = assignment;
  const path = { assignment: assignment.id };
  const secrets = useQuery({
    queryKey: ['role-secrets', assignment.id],
    queryFn: () =>
      readSecrets(async (query) =>
        body(await api.GET('/v1/role-assignments/{assignment}/secrets', { params: { path, query } })),
      ),
    gcTime: 0,
  });
  const choice = useSecretsChoice(secrets, principal.id === me.user.id);

  const remove = async (): Promise<void> => {
    const revoked = await choice.settle((query) =>
      api.DELETE('/v1/role-assignments/{assignment}', { params: { path, query, header: { 'If-Match': etag } } }),
    );
    await refresh('role-assignments', 'members', 'principal', 'tokens', 'org-tokens', 'users');
    noteDone(`${principal.name} is no longer ${role} ${where}.${revoked}`);
  };

  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Remove role"
      title="Remove role of"
      name={principal.name}
      impact={[{ what: 'Role', figure: role, more: where }]}
      consequence="It works at once, for open sessions and tokens too. The role can be given again."
      unready={choice.blocked}
      onConfirm={remove}
    >
      {choice.fields}
    </DangerDialog>
  );
}
