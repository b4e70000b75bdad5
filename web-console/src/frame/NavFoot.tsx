import { IconCloudDataConnection } from '@tabler/icons-react';
import { useAccount } from '../api/queries';
import { storageLimit } from '../lib/account-words';
import { bytes, bytesOf, share } from '../lib/format';
import { LevelTube } from '../ui/LevelTube';

/** The account's storage and connections, at the foot of the navigation. */
export function NavFoot({ account }: { account: string }) {
  const { data } = useAccount(account);
  const usage = data?.usage;
  if (!data || !usage) return null;
  const limit = storageLimit(data);
  return (
    <div className="nav-foot">
      <div className="line small">
        <span className="label">Storage</span>
        <span className="to-end ink2">
          {limit >= 0 ? bytesOf(usage.storage_bytes, limit) : `${bytes(usage.storage_bytes)}, no limit`}
        </span>
      </div>
      {limit >= 0 ? <LevelTube percent={share(usage.storage_bytes, limit)} thin /> : null}
      {usage.connections !== null ? (
        <div className="tiny ink3 line" style={{ marginTop: 6 }}>
          <IconCloudDataConnection size={13} stroke={1.6} aria-hidden="true" />
          {usage.connections === 1 ? '1 connection now' : `${usage.connections} connections now`}
        </div>
      ) : null}
    </div>
  );
}
