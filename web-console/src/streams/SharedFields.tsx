import type { UseFormReturnType } from '@mantine/form';
import { useState } from 'react';
import { Choice, Field } from '../ui/Field';
import { LinesField, Locked, More } from '../ui/FormFields';
import { SubjectInput } from './SubjectInput';
import { useHere } from '../frame/here';
import { replicaChoices, type Replicas, replicaWords } from '../lib/replicas';
import { TrimmedInput } from '../ui/TrimmedInput';

interface NameProps<Values extends { name: string } & Record<string, unknown>> {
  form: UseFormReturnType<Values>;
  /** What the field says when the name is in use, or null. */
  taken: React.ReactNode;
  /** What it says of a good name. */
  free: string;
  /** On edit, why the name stays. */
  fixed: string | null;
  /** Which characters it may hold. */
  rule?: string;
}

/** The name of a stream, a bucket or a consumer. */
export function NameField<Values extends { name: string } & Record<string, unknown>>({ form, taken, free, fixed, rule = 'No spaces and none of . * > / \\' }: NameProps<Values>) {
  const name = form.values.name;
  const error = form.errors.name;
  if (fixed) return <Locked label="Name" value={name} why={fixed} />;
  return (
    <Field label="Name" error={taken ?? error} good={name && !error ? free : null} help={`Cannot be changed later. ${rule}`}>
      {(id, described) => (
        <span className={taken || error ? 'input mono wrong' : 'input mono'}>
          <TrimmedInput id={id} aria-describedby={described} aria-invalid={taken || error ? true : undefined} value={name} onChange={(typed) => form.setFieldValue('name', typed as never)} onBlur={() => void form.validateField('name')} />
        </span>
      )}
    </Field>
  );
}

interface LinesProps {
  value: string;
  onChange: (value: string) => void;
  onBlur: () => void;
  error: React.ReactNode;
  help?: string;
}

/** Names with values that the broker keeps beside a configuration. */
export function MetadataField({ help = 'Name and value, one a line.', ...props }: LinesProps) {
  return (
    <More title="Metadata" open={props.value !== ''}>
      <LinesField label="Metadata" placeholder="team=billing" help={help} {...props} />
    </More>
  );
}

type Medium = 'file' | 'memory';

/** Where messages are kept. `fixed` tells on edit why that stays. */
export function MediumField({ value, onChange, fixed }: { value: Medium; onChange: (value: Medium) => void; fixed: string | null }) {
  if (fixed) return <Locked label="Storage type" value={value} why={fixed} />;
  return (
    <Choice
      label="Storage type"
      short
      value={value}
      onChange={onChange}
      options={[
        { value: 'file', label: 'File' },
        { value: 'memory', label: 'Memory' },
      ]}
    />
  );
}

/** Offers only the numbers that the project allows and the service can place. */
export function ReplicasField({ value, onChange, of }: { value: Replicas; onChange: (value: Replicas) => void; of: 'stream' | 'bucket' }) {
  const { project } = useHere();
  const [first] = useState(value);
  const below = value === '1' && project.min_replicas > 1 ? ` An exception to the project’s minimum of ${project.min_replicas}.` : '';
  return (
    <Choice
      label="Replicas"
      short
      value={value}
      onChange={onChange}
      options={replicaChoices(project, first).map((choice) => ({ value: choice, label: choice === '3' ? '3, one per zone' : choice }))}
      help={replicaWords(value, of) + below}
    />
  );
}

/** Tags that a node must have to carry a replica. */
export function NodeTagsField({ tags, onChange }: { tags: string[]; onChange: (tags: string[]) => void }) {
  return (
    <Field label="Placement tags" optional help="Enter or comma adds one, like az:a.">
      {(id, described) => <SubjectInput id={id} describedBy={described} subjects={tags} wrong={false} plain placeholder="az:a" onChange={onChange} />}
    </Field>
  );
}
