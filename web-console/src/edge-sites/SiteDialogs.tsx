import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import {
  type EdgeSite,
  type EdgeSiteStatus,
  useChangeEdgeSite,
  useCollect,
  useDeleteEdgeSite,
  useIssueForSite,
  useStopCollecting,
} from './api';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, PlainField } from '../ui/FormFields';
import { useRotationChoice } from '../ui/RotationChoice';
import { CollectFields } from './CollectFields';
import { SiteReadyDialog } from './SiteReadyDialog';
import { incomplete, NO_COLLECTION, subjectsOf } from './words';

interface Props {
  site: EdgeSite;
  onClose: () => void;
}

export function CollectDialog({ site, onClose }: Props) {
  const [form, setForm] = useState(NO_COLLECTION);
  const collect = useCollect();
  const stream = form.stream || form.edgeStream;
  const done = () => {
    noteDone(`${stream} collects from the site. Restart the site’s server with the new configuration.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Collect a stream"
      lead="Afterwards the site needs its new configuration, and the command that creates the stream there."
      act="Collect stream"
      blocked={incomplete(form)}
      call={collect.call}
      onSubmit={() =>
        collect.mutate(
          { site: site.id, edge_stream: form.edgeStream, subjects: subjectsOf(form), stream },
          { onSuccess: done },
        )
      }
    >
      <CollectFields form={form} onChange={setForm} />
    </FormDialog>
  );
}

export function StopDialog({ site, name, onClose }: Props & { name: string }) {
  const stop = useStopCollecting(site.id);
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={<span className="break">Stop collecting {name}</span>}
      act="Stop collecting"
      call={stop.call}
      onSubmit={() => stop.mutate(name, { onSuccess: onClose })}
    >
      <p>
        The streams here lose this source and keep their messages; a mirror stays as it is. With the site’s next
        configuration, the stream’s subjects cross the link.
      </p>
    </FormDialog>
  );
}

export function IssueDialog({ site, onClose }: Props) {
  const rotation = useRotationChoice(30, 'disconnected');
  const [creds, setCreds] = useState<string | null>(null);
  const issue = useIssueForSite();
  const issued = (text: string) => {
    setCreds(text);
    issue.reset();
  };
  if (creds) return <SiteReadyDialog site={site} creds={creds} onDone={onClose} />;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Issue a new credential"
      lead="It is valid for a year. The site’s server reads the file whenever it connects, so replacing the file is enough."
      act="Issue credential"
      blocked={site.credential_expires_at ? rotation.blocked : null}
      call={issue.call}
      onSubmit={() => issue.mutate({ user: site.user_id, overlap: rotation.overlap }, { onSuccess: issued })}
    >
      {site.credential_expires_at ? rotation.fields : null}
    </FormDialog>
  );
}

export function RenameDialog({ site, onClose }: Props) {
  const [name, setName] = useState(site.name);
  const change = useChangeEdgeSite(site);
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Rename site"
      lead="Its domain and its files stay as they are."
      act="Rename site"
      blocked={name.trim() ? null : 'Give the site a name.'}
      call={change.call}
      onSubmit={() => change.mutate({ name: name.trim() }, { onSuccess: onClose })}
    >
      <PlainField label="Name" autoFocus value={name} onChange={setName} />
    </FormDialog>
  );
}

export function DeleteDialog({ site, status, onClose }: Props & { status: EdgeSiteStatus | undefined }) {
  const navigate = useNavigate();
  const remove = useDeleteEdgeSite(site);
  const mayEditStreams = useDenied('streams:write') === null;
  const [removeSources, setRemoveSources] = useState(true);
  const collections = status?.collections ?? [];
  const offered = mayEditStreams && collections.length > 0;
  return (
    <DangerDialog
      opened
      onClose={onClose}
      act="Delete site"
      name={site.name}
      impact={[
        { what: 'Links that are closed', figure: status ? count(status.links.length) : 'unknown' },
        { what: 'Streams that stop collecting', figure: status?.collections ? count(collections.length) : 'unknown' },
      ]}
      consequence="Its credentials are revoked, which has no undo. Collected messages stay here, and the others stay at the site."
      onConfirm={async () => {
        await remove.mutateAsync(offered && removeSources);
        noteDone(`Site ${site.name} deleted.`);
        await navigate({ to: '/accounts/$account/edge-sites', params: { account: site.account_id } });
      }}
    >
      {offered ? (
        <CheckField
          checked={removeSources}
          onChange={setRemoveSources}
          text="Remove the site from the sources of these streams"
        />
      ) : null}
    </DangerDialog>
  );
}
