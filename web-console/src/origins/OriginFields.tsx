import type { UseFormReturnType } from '@mantine/form';
import { IconPlus } from '@tabler/icons-react';
import { EMPTY_SOURCE, originErrors, type OriginsForm } from './source-form';
import { Button } from '../ui/Button';
import { Choice } from '../ui/Field';
import { Locked } from '../ui/FormFields';
import { SourceFields } from './SourceFields';

interface Props {
  of: 'stream' | 'bucket';
  value: OriginsForm;
  errors: { mirror?: React.ReactNode; sources?: React.ReactNode };
  editing: boolean;
  onChange: (change: Partial<OriginsForm>) => void;
  /** The fields that a mirror does not have. */
  children?: React.ReactNode;
}

/** Whether subjects are needed depends on the origins, so their error is dropped too. */
export function setOrigins<Values extends OriginsForm & Record<string, unknown>>(
  form: UseFormReturnType<Values>,
  change: Partial<OriginsForm>,
) {
  form.setValues(change as Partial<Values>);
  for (const field of ['mirror', 'sources', 'subjects']) form.clearFieldError(field);
}

/** The server's reason. A fault that the form found itself stands beside its field. */
function Refused({ error, known }: { error: React.ReactNode; known: string | undefined }) {
  return error && !known ? <p className="error-line">{error}</p> : null;
}

const KIND_HELP = {
  stream: 'A read-only copy with the same sequences and times. It can be promoted later.',
  bucket:
    'A read-only copy. Its keys keep the origin’s name, so it can be promoted only with that name or a transform.',
  own: 'Sources add what others store, under new sequences.',
};

/** Where a stream or KV bucket gets its messages: from one origin as a mirror, or from clients and sources. */
export function OriginFields({ of, value: { mirror, sources }, errors, editing, onChange, children }: Props) {
  const faults = originErrors({ mirror, sources });
  if (editing && mirror) {
    return (
      <Locked label="Mirror of" value={mirror.name} why={`Fixed. Promote the mirror on the ${of}’s page to end it.`} />
    );
  }
  return (
    <>
      {editing ? null : (
        <Choice
          label="Message source"
          value={mirror ? 'mirror' : 'own'}
          onChange={(kind) => onChange({ mirror: kind === 'mirror' ? (mirror ?? EMPTY_SOURCE) : null })}
          options={[
            { value: 'own', label: 'From clients and sources' },
            { value: 'mirror', label: `As a mirror of one ${of}` },
          ]}
          help={KIND_HELP[mirror ? of : 'own']}
        />
      )}
      {mirror ? (
        <>
          <SourceFields
            of={of}
            title="Mirror"
            source={mirror}
            checked={Boolean(errors.mirror)}
            onChange={(next) => onChange({ mirror: next })}
          />
          <Refused error={errors.mirror} known={faults.mirror} />
        </>
      ) : (
        <>
          {children}
          {sources.map((source, i) => (
            <SourceFields
              key={i}
              of={of}
              title={`Source ${i + 1}`}
              source={source}
              checked={Boolean(errors.sources)}
              onChange={(next) => onChange({ sources: sources.map((other, at) => (at === i ? next : other)) })}
              onRemove={() => onChange({ sources: sources.filter((_, at) => at !== i) })}
            />
          ))}
          <Refused error={errors.sources} known={faults.sources} />
          <div>
            <Button size="compact" onClick={() => onChange({ sources: [...sources, EMPTY_SOURCE] })}>
              <IconPlus size={14} stroke={1.8} aria-hidden="true" />
              Add source
            </Button>
          </div>
        </>
      )}
    </>
  );
}
