import { IconShare } from '@tabler/icons-react';
import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { ShareStreamDialog } from '../sharing/ShareStreamDialog';
import { StreamShares } from '../sharing/StreamShares';

export function SharingTab({ account, stream }: { account: string; stream: Stream }) {
  const [sharing, setSharing] = useState(false);
  const no = useDenied('sharing:write');
  const removes =
    stream.retention === 'limits' ? null : 'Only a stream that keeps messages up to limits can be shared.';
  return (
    <>
      <div className="toolbar" style={{ marginTop: 12 }}>
        <span className="small ink3">Another account can keep a mirror of this stream, or use it as a source</span>
        <Button look="primary" className="to-end" blocked={no ?? removes} onClick={() => setSharing(true)}>
          <IconShare size={15} stroke={1.6} aria-hidden="true" />
          Share for mirroring
        </Button>
      </div>
      <StreamShares
        account={account}
        stream={stream.name}
        empty={<p className="ink2">It is shared with no account.</p>}
      />
      {sharing ? <ShareStreamDialog account={account} stream={stream.name} onClose={() => setSharing(false)} /> : null}
    </>
  );
}
