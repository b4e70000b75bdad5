import { Button } from '../ui/Button';
import { PlainField } from '../ui/FormFields';
import { SchemaNameField } from './parts';
import { readVersion } from './schema-text';

export interface ReferenceForm {
  name: string;
  subject: string;
  version: string;
}

export function VersionField(props: { value: string; onChange: (value: string) => void; help?: string }) {
  return (
    <PlainField
      {...props}
      label="Version"
      mono
      placeholder="latest"
      error={readVersion(props.value) === null ? 'Enter a version number or latest.' : null}
    />
  );
}

export function ReferenceFields({
  references,
  onChange,
}: {
  references: ReferenceForm[];
  onChange: (references: ReferenceForm[]) => void;
}) {
  return (
    <>
      {references.map((reference, at) => {
        const field = (name: keyof ReferenceForm) => ({
          value: reference[name],
          onChange: (value: string) => onChange(references.with(at, { ...reference, [name]: value })),
        });
        return (
          <div key={at} role="group" aria-label={`Reference ${at + 1}`}>
            <div className="triple">
              <PlainField label="Import, type or $ref" mono {...field('name')} />
              <SchemaNameField label="Refers to" {...field('subject')} />
              <VersionField {...field('version')} />
            </div>
            <Button size="compact" onClick={() => onChange(references.toSpliced(at, 1))}>
              Remove reference
            </Button>
          </div>
        );
      })}
      <div>
        <Button size="compact" onClick={() => onChange([...references, { name: '', subject: '', version: '' }])}>
          Add a reference to another schema
        </Button>
      </div>
    </>
  );
}
