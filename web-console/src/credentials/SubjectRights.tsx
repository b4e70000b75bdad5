import { useAccount } from '../api/queries';
import type { SigningKeyGroup } from '../api/types';
import { subjectRights } from '../lib/permissions';
import { SubjectList } from '../ui/SubjectChip';

/** What the users of a group may publish or subscribe to, the account's default permissions included. */
export function SubjectRights({ group, side }: { group: SigningKeyGroup; side: 'publish' | 'subscribe' }) {
  const account = useAccount(group.account_id).data;
  if (group.unscoped) return <span className="ink2">what each JWT allows</span>;
  if (!account) return <span className="ink3">–</span>;
  const { allow, deny } = subjectRights(group.template, account.default_permissions, side);
  const presets = Boolean(group.template.presets?.length);
  return (
    <span className="line wrap">
      {allow.length ? <SubjectList subjects={allow} most={3} /> : null}
      {presets ? (
        <span className="ink2">{allow.length ? 'and ' : ''}what its presets need</span>
      ) : allow.length ? null : (
        <span className="ink2">everything</span>
      )}
      {deny.length ? (
        <>
          <span className="ink2"> except </span>
          <SubjectList subjects={deny} most={3} />
        </>
      ) : null}
    </span>
  );
}
