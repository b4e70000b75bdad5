import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { useRefresh } from '../api/queries';
import { count } from '../lib/format';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { CheckField } from '../ui/FormFields';
import { deleteSchema } from './api';

interface Props {
  account: string;
  name: string;
  /** Undefined deletes all versions. */
  version: number | undefined;
  versions: number;
  onClose: () => void;
}

export function DeleteSchemaDialog({ account, name, version, versions, onClose }: Props) {
  const navigate = useNavigate();
  const refresh = useRefresh();
  const [permanent, setPermanent] = useState(false);
  const [softDeleted, setSoftDeleted] = useState(false);
  const confirm = async () => {
    if (!softDeleted) await deleteSchema(account, name, version, false);
    setSoftDeleted(true);
    if (permanent) await deleteSchema(account, name, version, true);
    noteDone(version ? `Version ${version} deleted.` : 'Schema deleted.');
    if (version)
      await navigate({ to: '/accounts/$account/schemas/$schema', params: { account, schema: name }, replace: true });
    else await navigate({ to: '/accounts/$account/schemas', params: { account } });
    await refresh('schemas');
  };
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act={version ? 'Delete version' : 'Delete schema'}
      title={version ? `Delete version ${version} of` : undefined}
      name={name}
      onConfirm={confirm}
      impact={[{ what: 'Versions deleted', figure: count(version ? 1 : versions) }]}
      consequence={`Bound streams treat new messages of a deleted version as violations. ${permanent ? 'Stored messages that use it may become unreadable. There is no undo.' : 'Consumers can still fetch it by its id.'}`}
    >
      <CheckField
        text="Delete permanently"
        help="Only this frees room under the plan’s limit of schema versions."
        checked={permanent}
        onChange={setPermanent}
      />
    </DangerDialog>
  );
}
