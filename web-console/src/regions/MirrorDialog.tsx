import { useState } from 'react';
import type { Stream } from '../api/types';
import { bytes } from '../lib/format';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { PlainField, SelectField } from '../ui/FormFields';
import { useCreateMirror } from './api';

interface Props {
  origin: Stream;
  /** The account's other regions; at least one. */
  regions: readonly string[];
  /** The name that the stream had before a failover, if that is free again. */
  suggested: string | undefined;
  onClose: () => void;
}

export function MirrorDialog({ origin, regions, suggested, onClose }: Props): React.ReactElement {
  const [region, setRegion] = useState(regions[0] ?? '');
  const [typed, setTyped] = useState<string | null>(null);
  const create = useCreateMirror(origin);
  const name = typed ?? suggested ?? `${origin.former_names?.[0] ?? origin.name}_${region.toUpperCase()}`;
  const finish = (): void => {
    noteDone(`Mirror ${name} created in ${region}.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Mirror to another region"
      lead={`The mirror gets the limits and replicas of ${origin.name}. It copies its ${bytes(origin.state.bytes)}, all that follows, and its durable consumers with their positions. The copies count towards the account’s limits.`}
      act="Create mirror"
      blocked={name ? null : 'It needs a name.'}
      call={create.call}
      onSubmit={() => create.mutate({ region, name: name.trim(), failover: true }, { onSuccess: finish })}
    >
      <SelectField
        label="Region"
        mono
        value={region}
        onChange={setRegion}
        options={regions.map((value) => ({ value, label: value }))}
      />
      <PlainField
        label="Name"
        mono
        value={name}
        onChange={setTyped}
        help={`Once promoted it also answers to ${origin.name}, so clients need no change.`}
        error={create.call.error?.fieldReasons.name}
      />
    </FormDialog>
  );
}
