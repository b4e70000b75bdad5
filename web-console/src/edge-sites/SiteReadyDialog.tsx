import { useState } from 'react';
import { type EdgeSite, useEdgeSiteStatus } from './api';
import { Button } from '../ui/Button';
import { Dialog } from '../ui/Dialog';
import { Note } from '../ui/states';
import { FileBox, SiteSetup } from './SiteFiles';

interface Props {
  site: EdgeSite;
  creds: string;
  onDone: () => void;
}

/** Shows a site's credential once. It closes after the credential is downloaded or said to be stored. */
export function SiteReadyDialog({ site, creds, onDone }: Props) {
  const [stored, setStored] = useState(false);
  const [asked, setAsked] = useState(false);
  const status = useEdgeSiteStatus(site.id).data;
  return (
    <Dialog
      opened
      onClose={() => (stored ? onDone() : setAsked(true))}
      easyToClose={false}
      closeLabel={stored ? 'Close' : 'Close, asks first'}
      title={<span className="break">Files for {site.name}</span>}
      lead="Download the credential now: it is never shown again. It admits only leaf connections."
      foot={
        <>
          <label className="check">
            <input type="checkbox" checked={stored} onChange={(event) => setStored(event.target.checked)} />I have
            stored it
          </label>
          {asked && !stored ? (
            <span className="error-line" role="alert">
              Tick “I have stored it” first: closing throws the credential away.
            </span>
          ) : null}
          <span className="to-end">
            <Button look="primary" blocked={stored ? null : 'Store the credential first.'} onClick={onDone}>
              Done
            </Button>
          </span>
        </>
      }
    >
      <FileBox name={`${site.domain}.creds`} text={creds} primary onSaved={() => setStored(true)}>
        <p className="small ink2 file-note">It holds the site’s secret key.</p>
      </FileBox>
      <SiteSetup site={site} brief />
      {status?.state === 'connected' ? (
        <Note tone="steady" role="status" title="The site is connected" />
      ) : (
        <Note tone="info" role="status" title="Waiting for the site to connect">
          Keep this open, or close it: the site’s page shows the same.
        </Note>
      )}
    </Dialog>
  );
}
