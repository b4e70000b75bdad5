import { IconDownload } from '@tabler/icons-react';
import type { EdgeSite } from './api';
import { saveFile } from '../lib/save-file';
import { Button } from '../ui/Button';
import { Code } from '../ui/Code';
import { Command, CopyButton } from '../ui/Copy';
import { Note } from '../ui/states';
import './edge-sites.css';

interface FileProps {
  name: string;
  text: string;
  primary?: boolean;
  onSaved?: () => void;
  children: React.ReactNode;
}

/** A file with its buttons; the children show or describe it. */
export function FileBox({ name, text, primary, onSaved, children }: FileProps) {
  const download = () => {
    saveFile(name, new Blob([text], { type: 'application/octet-stream' }));
    onSaved?.();
  };
  return (
    <div className="creds-box">
      <div className="line wrap">
        <span className="mono bold break">{name}</span>
        <span className="line to-end">
          <CopyButton text={text} what={name}>
            Copy
          </CopyButton>
          <Button
            size="compact"
            look={primary ? 'primary' : 'plain'}
            aria-label={`Download ${name}`}
            onClick={download}
          >
            <IconDownload size={15} stroke={1.6} aria-hidden="true" />
            Download
          </Button>
        </span>
      </div>
      {children}
    </div>
  );
}

/** The configuration of a site's server, and the commands that start it and create its streams. */
export function SiteSetup({ site, brief }: { site: EdgeSite; brief?: boolean }) {
  const file = `${site.domain}.conf`;
  return (
    <>
      {site.leaf_urls.length === 0 ? (
        <Note tone="fault" title="This service has no address for leaf nodes">
          Its operator has to set penstock.leaf-urls before a site can connect.
        </Note>
      ) : null}
      <FileBox name={file} text={site.configuration} primary={brief ?? false}>
        {brief ? (
          <p className="small ink2 file-note">It holds no secret. The site’s page shows it at any time.</p>
        ) : (
          <Code text={site.configuration} language="text" label={file} />
        )}
      </FileBox>
      <div className="stack">
        <div className="label">At the site, in the folder with the configuration and the credential</div>
        {[`nats-server -c ${file}`, ...site.commands].map((command) => (
          <Command key={command}>{command}</Command>
        ))}
      </div>
    </>
  );
}
