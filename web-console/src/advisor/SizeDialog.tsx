import { useState } from 'react';
import { problemOf, required, valueOf } from '../lib/typed/reading';
import { readSize, sizeField } from '../lib/typed/size';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { SizeField } from '../ui/TypedFields';
import { type Finding, type Fix, useApplyFix } from './api';

interface Props {
  account: string;
  finding: Finding;
  fix: Fix;
  onClose: () => void;
}

/** Applies a fix with another byte limit than the proposed one. */
export function SizeDialog({ account, finding, fix, onClose }: Props) {
  const apply = useApplyFix(account);
  const [size, setSize] = useState(() => sizeField(fix.max_bytes ?? -1, 'MiB'));
  const reading = required(readSize(size.text, size.unit), 'Give a size.');
  const submit = () =>
    apply.mutate(
      { finding, fix: { ...fix, max_bytes: valueOf(reading) } },
      {
        onSuccess: (result) => {
          noteDone(`Done for ${finding.target.name}: ${result.fix.label}.`);
          onClose();
        },
      },
    );
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Set the byte limit"
      lead={fix.effect}
      act="Set limit"
      blocked={problemOf(reading) ?? null}
      call={apply.call}
      onSubmit={submit}
    >
      <SizeField
        label={`Size of ${finding.target.name}`}
        placeholder=""
        value={size.text}
        unit={size.unit}
        onChange={(text) => setSize((old) => ({ ...old, text }))}
        onUnit={(unit) => setSize({ ...size, unit })}
        error={problemOf(reading) ?? apply.call.error?.fieldReasons.max_bytes}
      />
    </FormDialog>
  );
}
