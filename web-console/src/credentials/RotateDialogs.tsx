import { type ReactElement, useState } from 'react';
import { api, body } from '../api/client';
import type { SigningKeyGroup, User } from '../api/types';
import { useWrite } from '../api/use-write';
import { plural } from '../lib/format';
import { publicKeyProblem } from '../lib/nkey';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField } from '../ui/FormFields';
import { PublicKeyField } from '../ui/PublicKeyField';
import { useRotationChoice } from '../ui/RotationChoice';
import type { Issued } from './CreateDialog';

interface UserProps {
  user: User;
  onClose: () => void;
  onIssued: (issued: Issued) => void;
}

export function RotateUserDialog({ user, onClose, onIssued }: UserProps): ReactElement {
  const rotation = useRotationChoice(30, 'disconnected');
  const [publicKey, setPublicKey] = useState<string | null>(null);
  const wrongKey = publicKey === null ? null : publicKeyProblem(publicKey, 'user');
  const rotate = useWrite({
    changes: ['users', 'issuances', 'user-issuances'],
    send: async (request: { overlap: string; public_key?: string }, header) => {
      const result = body(
        await api.POST('/v1/users/{user}/actions/rotate', {
          params: { path: { user: user.id }, header },
          body: request,
        }),
      );
      if (!result.jwt) throw new Error('The credential was issued, but its answer was lost. Rotate again.');
      return result;
    },
  });
  const submit = () =>
    rotate.mutate(
      { overlap: rotation.overlap, ...(publicKey === null ? {} : { public_key: publicKey.trim() }) },
      {
        onSuccess: (result) => {
          onIssued({ ...result, user });
          rotate.reset();
          onClose();
        },
      },
    );
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={<span className="break">Rotate the credential of {user.name}</span>}
      lead="The new one replaces all that this user has."
      act="Rotate credential"
      blocked={rotation.blocked ?? wrongKey}
      call={rotate.call}
      onSubmit={submit}
    >
      {rotation.fields}
      <CheckField checked={publicKey !== null} onChange={(on) => setPublicKey(on ? '' : null)} text="I have a key" />
      {publicKey === null ? null : (
        <PublicKeyField kind="user" label="Public user nkey" value={publicKey} onChange={setPublicKey} />
      )}
    </FormDialog>
  );
}

export function RotateKeyDialog({ group, onClose }: { group: SigningKeyGroup; onClose: () => void }): ReactElement {
  const rotation = useRotationChoice(365, 'disconnected');
  const rotate = useWrite({
    changes: ['groups', 'users', 'issuances', 'user-issuances'],
    send: (overlap: string, header) =>
      api.POST('/v1/signing-key-groups/{group}/actions/rotate', {
        params: { path: { group: group.id }, header },
        body: { overlap },
      }),
  });
  const done = () => {
    noteDone(`Group ${group.name} has a new key.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={<span className="break">Rotate the key of {group.name}</span>}
      lead={`All credentials of its ${plural(group.user_count, 'user')} end with the old key. Issue new ones afterwards.`}
      act="Rotate key"
      blocked={rotation.blocked}
      call={rotate.call}
      onSubmit={() => rotate.mutate(rotation.overlap, { onSuccess: done })}
    >
      {rotation.fields}
    </FormDialog>
  );
}
