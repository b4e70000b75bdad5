import { useState } from 'react';
import { type EdgeSite, useCollect, useCreateEdgeSite, useIssueForSite } from './api';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { CheckField, PlainField, SelectField } from '../ui/FormFields';
import { FormDialog } from '../ui/FormDialog';
import { CollectFields } from './CollectFields';
import { incomplete, NO_COLLECTION, subjectsOf } from './words';

interface Props {
  account: string;
  onClose: () => void;
  onAdded: (site: EdgeSite, creds: string) => void;
}

/** Creates the site, its collection and its credential. After a failure, sending again goes on from the failed step. */
export function AddSiteDialog({ account, onClose, onAdded }: Props) {
  const [name, setName] = useState('');
  const [collects, setCollects] = useState(false);
  const [form, setForm] = useState(NO_COLLECTION);
  const [made, setMade] = useState<EdgeSite | null>(null);
  const { home_region: home, regions } = useHere().account;
  const [region, setRegion] = useState(home);
  const noStreams = useDenied('streams:write');
  const create = useCreateEdgeSite(account);
  const collect = useCollect();
  const issue = useIssueForSite();
  const calls = [create.call, collect.call, issue.call];
  const call = {
    busy: calls.some(({ busy }) => busy),
    error: calls.find(({ error }) => error)?.error ?? null,
    clear: () => calls.forEach(({ clear }) => clear()),
  };
  const add = async () => {
    call.clear();
    let site = made ?? (await create.mutateAsync({ name: name.trim(), ...(region === home ? {} : { region }) }));
    setMade(site);
    if (collects) {
      const stream = form.stream || form.edgeStream;
      site = await collect.mutateAsync({
        site: site.id,
        edge_stream: form.edgeStream,
        subjects: subjectsOf(form),
        stream,
      });
    }
    const creds = await issue.mutateAsync({ user: site.user_id, overlap: '0s' });
    issue.reset();
    onAdded(site, creds);
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Add edge site"
      lead="You get a configuration and a credential for a nats-server that keeps storing while its link is down."
      act={made && !call.busy ? 'Finish the site' : 'Add site'}
      blocked={name.trim() ? (collects ? (noStreams ?? incomplete(form)) : null) : 'Give the site a name.'}
      call={call}
      // The failed call shows its own error.
      onSubmit={() => add().catch(() => undefined)}
    >
      {made ? (
        <p className="break">The site {made.name} is created.</p>
      ) : (
        <PlainField label="Name" autoFocus placeholder="Shop Cologne" value={name} onChange={setName} />
      )}
      {regions.length > 1 && !made ? (
        <SelectField
          label="Region"
          value={region}
          onChange={setRegion}
          options={regions.map((value) => ({ value, label: value }))}
        />
      ) : null}
      <CheckField checked={collects} onChange={setCollects} text="Collect a stream of the site into a stream here" />
      {collects ? <CollectFields form={form} onChange={setForm} /> : null}
    </FormDialog>
  );
}
