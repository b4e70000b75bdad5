import { useState } from 'react';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { NewTabLink } from '../ui/help-links';
import { Section } from '../ui/Page';
import { ExportOffer } from './ExportOffer';
import { ImportDialog } from './ImportDialog';

/** Exports all streams and buckets as one file, and imports such a file. */
export function DataSection({ account }: { account: string }) {
  const [opened, setOpened] = useState<'export' | 'import' | null>(null);
  const mayNotExport = useDenied('messages:read');
  const mayNotImport = useDenied('messages:write');
  const close = () => setOpened(null);
  return (
    <Section title="Export and import">
      <div className="line wrap">
        <p className="grow ink2" style={{ minWidth: 260 }}>
          All streams and buckets with their messages and consumers, as one file.
        </p>
        <Button blocked={mayNotExport} onClick={() => setOpened('export')}>
          Export data
        </Button>
        <Button blocked={mayNotImport} onClick={() => setOpened('import')}>
          Import data
        </Button>
      </div>
      {opened === 'export' ? (
        <Dialog
          opened
          onClose={close}
          title="Export data"
          lead="One ZIP file, not encrypted, that another account or the NATS CLI can import. It needs no room in this account."
        >
          <ExportOffer account={account} primary />
          <p className="small ink2">
            It holds no users, sharing, connectors, schema registry, snapshots or MQTT sessions. The download counts
            towards your plan’s REST transfers, and the audit log records it.{' '}
            <NewTabLink href="/help/guide/export-and-import">Read the guide</NewTabLink>
          </p>
        </Dialog>
      ) : null}
      {opened === 'import' ? <ImportDialog account={account} onClose={close} /> : null}
    </Section>
  );
}
