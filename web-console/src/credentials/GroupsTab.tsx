import { IconPlus } from '@tabler/icons-react';
import { useState } from 'react';
import { api } from '../api/client';
import { useGroups } from '../api/queries';
import type { SigningKeyGroup } from '../api/types';
import { useWrite } from '../api/use-write';
import { useDenied } from '../frame/permissions';
import { plural } from '../lib/format';
import { presetWords } from './presets';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { type Column, DataTable } from '../ui/DataTable';
import { noteDone } from '../ui/done-notes';
import { Listing } from '../ui/Listing';
import { ShortKey } from '../ui/ShortKey';
import { SyncMark } from '../ui/SyncMark';
import { CopyTerraform } from '../ui/Terraform';
import { GroupDialog } from './GroupDialog';
import { RotateKeyDialog } from './RotateDialogs';
import { SignUserDialog } from './SignUserDialog';
import { SubjectRights } from './SubjectRights';

const FACTS: readonly Column<SigningKeyGroup>[] = [
  {
    id: 'name',
    header: 'Group',
    cell: (group) => (
      <div className="two-lines">
        <span className="resource">{group.name}</span>
        {group.key_holder === 'tenant' ? (
          <span className="tiny ink2">Your own key, {group.unscoped ? 'unscoped' : 'scoped'}</span>
        ) : null}
        {group.description ? <span className="tiny ink3">{group.description}</span> : null}
        {group.template.presets?.length ? (
          <span className="tiny ink2 break">May {group.template.presets.map(presetWords).join('; ')}</span>
        ) : null}
        {(group.template.connections ?? -1) > 0 ? (
          <span className="tiny ink2">
            At most {plural(group.template.connections ?? 0, 'connection')} for each user
          </span>
        ) : null}
      </div>
    ),
  },
  {
    id: 'publish',
    header: 'May publish',
    className: 'from-desk',
    cell: (group) => <SubjectRights group={group} side="publish" />,
  },
  {
    id: 'subscribe',
    header: 'May subscribe',
    className: 'from-desk',
    cell: (group) => <SubjectRights group={group} side="subscribe" />,
  },
  {
    id: 'users',
    header: 'Users',
    className: 'num from-desk',
    cell: (group) => (group.key_holder === 'tenant' ? '–' : group.user_count),
  },
  {
    id: 'key',
    header: 'Signing key',
    className: 'from-desk from-wide',
    cellClassName: 'ink2',
    cell: (group) =>
      group.public_key ? <ShortKey text={group.public_key} what={`signing key of ${group.name}`} /> : '–',
  },
  {
    id: 'sync',
    header: 'Broker',
    cell: ({ sync }) => <SyncMark sync={sync} />,
  },
];

export function GroupsTab({ account }: { account: string }): React.ReactElement {
  const groups = useGroups(account);
  const denied = useDenied('signing_keys:write');
  const [editing, setEditing] = useState<SigningKeyGroup | 'new' | null>(null);
  const [deleting, setDeleting] = useState<SigningKeyGroup | null>(null);
  const [signing, setSigning] = useState<SigningKeyGroup | null>(null);
  const [rotating, setRotating] = useState<SigningKeyGroup | null>(null);
  const remove = useWrite({
    changes: ['groups'],
    send: (group: SigningKeyGroup) =>
      api.DELETE('/v1/signing-key-groups/{group}', {
        params: { path: { group: group.id }, header: { 'If-Match': group.etag } },
      }),
  });
  const actions: Column<SigningKeyGroup> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (group) => (
      <span className="line row-actions">
        {group.key_holder === 'tenant' ? (
          <Button size="compact" aria-label={`Sign a user of ${group.name}`} onClick={() => setSigning(group)}>
            Sign a user
          </Button>
        ) : (
          <Button
            size="compact"
            aria-label={`Rotate the key of ${group.name}`}
            blocked={denied}
            onClick={() => setRotating(group)}
          >
            Rotate
          </Button>
        )}
        <Button size="compact" aria-label={`Edit ${group.name}`} blocked={denied} onClick={() => setEditing(group)}>
          Edit
        </Button>
        <Button
          size="compact"
          aria-label={`Delete ${group.name}`}
          blocked={denied ?? (group.user_count ? `It has ${plural(group.user_count, 'user')}.` : null)}
          onClick={() => setDeleting(group)}
        >
          Delete
        </Button>
        <CopyTerraform
          kind="signing_key_group"
          object={group}
          what={`signing-key group ${group.name}`}
          size="compact"
        />
      </span>
    ),
  };
  return (
    <>
      <Listing query={groups} what="signing-key groups" columns={['Group', 'May publish', 'Users']} rows={2}>
        {(rows) => (
          <DataTable
            caption="Signing-key groups"
            columns={[...FACTS, actions]}
            rows={rows}
            rowId={(group) => group.id}
          />
        )}
      </Listing>
      <div className="table-foot">
        <Button blocked={denied} onClick={() => setEditing('new')}>
          <IconPlus size={15} stroke={1.8} aria-hidden="true" />
          Create group
        </Button>
        <span>A credential may do what its group allows.</span>
      </div>
      {editing ? (
        <GroupDialog account={account} group={editing === 'new' ? null : editing} onClose={() => setEditing(null)} />
      ) : null}
      {signing ? <SignUserDialog group={signing} onClose={() => setSigning(null)} /> : null}
      {rotating ? <RotateKeyDialog group={rotating} onClose={() => setRotating(null)} /> : null}
      {deleting ? (
        <DangerDialog
          opened
          onClose={() => setDeleting(null)}
          act="Delete group"
          name={deleting.name}
          impact={deleting.key_holder === 'tenant' ? [] : [{ what: 'Users', figure: deleting.user_count }]}
          consequence={
            deleting.key_holder === 'tenant'
              ? 'Every user that you signed with this key is disconnected and refused from now on. An auth callout can no longer sign with it. If you add the key again, its JWTs work again.'
              : 'Its signing key is destroyed. This has no undo.'
          }
          onConfirm={async () => {
            await remove.mutateAsync(deleting);
            noteDone(`Group ${deleting.name} deleted.`);
          }}
        />
      ) : null}
    </>
  );
}
