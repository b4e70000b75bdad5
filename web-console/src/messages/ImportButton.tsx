import { lazy, Suspense, useState } from 'react';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';

const ImportDialog = lazy(async () => ({ default: (await import('./ImportDialog')).ImportDialog }));

export function ImportButton({ account, stream }: { account: string; stream: string }) {
  const [open, setOpen] = useState(false);
  return (
    <>
      <Button blocked={useDenied('messages:write')} onClick={() => setOpen(true)}>
        Import
      </Button>
      <Suspense>
        {open ? <ImportDialog account={account} stream={stream} onClose={() => setOpen(false)} /> : null}
      </Suspense>
    </>
  );
}
