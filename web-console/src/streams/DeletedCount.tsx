import { Link } from '@tanstack/react-router';
import { useDeletedStreams } from '../api/resources';
import type { DeletedStream } from '../api/types';
import { count } from '../lib/format';

/** Links a list to its deleted objects, which still count towards the limits. */
export function DeletedCount({ account, kind }: { account: string; kind: DeletedStream['kind'] }) {
  const deleted = useDeletedStreams(account).data?.filter((row) => row.kind === kind).length;
  return deleted ? (
    <Link to="/accounts/$account/settings" params={{ account }} hash="deleted">
      {count(deleted)} deleted, still counted in the limits
    </Link>
  ) : null;
}
