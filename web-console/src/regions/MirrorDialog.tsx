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
  onClose: () => void;
}

export function MirrorDialog({ origin, regions, onClose }: Props): React.ReactElement {
  const [region, setRegion] = useState(regions[0] ?? '');
  const [typed, setTyped] = useState<string | null>(null);
  const create = useCreateMirror(origin);
  const name = typed ?? `${origin.name}_${region.toUpperCase()}`;
  const finish = (): void => {
    noteDone(`Mirror ${name} created in ${region}.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Mirror to another region"
      lead={`The mirror gets the limits and replicas of ${origin.name}, and copies its ${bytes(origin.state.bytes)} and all that follows. It counts as storage like any stream.`}
      act="Create mirror"
      blocked={name ? null : 'It needs a name.'}
      call={create.call}
      onSubmit={() => create.mutate({ region, name }, { onSuccess: finish })}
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
        help="It keeps this name when it is promoted. Publishers then need no change; consumers must be made on it."
        error={create.call.error?.fieldReasons.name}
      />
    </FormDialog>
  );
}
