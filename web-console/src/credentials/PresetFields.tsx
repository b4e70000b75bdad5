import { IconPlus, IconX } from '@tabler/icons-react';
import { useId } from 'react';
import { useStreams } from '../api/queries';
import { OWN_INBOX, type Preset, PRESET_KINDS, type PresetKind, presetProblem } from './presets';
import { Button } from '../ui/Button';
import { Field } from '../ui/Field';
import { PlainField, SelectField } from '../ui/FormFields';
import { TrimmedInput } from '../ui/TrimmedInput';
import { SubjectInput } from '../streams/SubjectInput';

const MAX_PRESETS = 32;
const INBOX_HELP =
  'For users who must not see each other’s data. A user with the tag id:alice sets the client’s inbox prefix to _INBOX_alice.';
const PER_USER_HELP = 'A name such as user-{{tag(id)}} gives each user their own.';
const KINDS = Object.entries(PRESET_KINDS).map(([value, { label }]) => ({ value, label }));

/** The streams or buckets that a preset of this kind can name. */
function suggestions(kind: PresetKind, streams: readonly string[]): string[] {
  if (kind === 'consume') return streams.filter((name) => !/^(KV|OBJ)_/.test(name));
  const prefix = kind.endsWith('_kv') ? 'KV_' : 'OBJ_';
  return streams.filter((name) => name.startsWith(prefix)).map((name) => name.slice(prefix.length));
}

interface RowProps {
  preset: Preset;
  streams: readonly string[];
  onChange: (preset: Preset) => void;
}

function Target({ preset, streams, onChange }: RowProps): React.ReactElement {
  const list = useId();
  const { takes } = PRESET_KINDS[preset.kind];
  const inbox = takes === 'inbox';
  const error = preset[inbox ? 'subjects' : takes]?.length ? presetProblem(preset) : null;
  if (inbox || takes === 'subjects') {
    return (
      <Field label={inbox ? 'Inbox' : 'Subjects'} optional={inbox} help={inbox ? INBOX_HELP : undefined} error={error}>
        {(id, described) => (
          <SubjectInput
            id={id}
            describedBy={described}
            subjects={preset.subjects ?? []}
            wrong={error !== null}
            placeholder={inbox ? OWN_INBOX : undefined}
            onChange={(subjects) => onChange({ ...preset, subjects })}
          />
        )}
      </Field>
    );
  }
  return (
    <>
      <Field
        label={takes === 'stream' ? 'Stream' : 'Bucket'}
        help={takes === 'bucket' ? PER_USER_HELP : undefined}
        error={error}
      >
        {(id, described) => (
          <span className={error ? 'input mono wrong' : 'input mono'}>
            <TrimmedInput
              id={id}
              list={list}
              aria-describedby={described}
              value={preset[takes] ?? ''}
              onChange={(name) => onChange({ ...preset, [takes]: name })}
            />
            <datalist id={list}>
              {suggestions(preset.kind, streams).map((name) => (
                <option key={name} value={name} />
              ))}
            </datalist>
          </span>
        )}
      </Field>
      {takes === 'stream' ? (
        <PlainField
          label="Consumer"
          optional
          mono
          help={`Without one, users create their own and read the whole stream. To keep each user to their own events, add a private inbox and a “Subscribe” preset such as users.{{tag(id)}}.>. ${PER_USER_HELP}`}
          value={preset.consumer ?? ''}
          onChange={(consumer) => onChange({ ...preset, consumer })}
        />
      ) : null}
    </>
  );
}

interface Props {
  account: string;
  presets: readonly Preset[];
  onChange: (presets: Preset[]) => void;
}

export function PresetFields({ account, presets, onChange }: Props): React.ReactElement {
  const streams = useStreams(account).data?.data.map((stream) => stream.name) ?? [];
  return (
    <>
      {presets.map((preset, at) => {
        const change = (next: Preset): void => onChange(presets.with(at, next));
        return (
          <div key={at} className="preset" role="group" aria-label={`Preset ${at + 1}`}>
            <SelectField
              label="Its users may"
              value={preset.kind}
              options={KINDS}
              onChange={(kind) => change({ ...preset, kind: kind as PresetKind })}
            />
            <Button
              look="ghost"
              size="compact"
              square
              aria-label={`Remove preset ${at + 1}`}
              onClick={() => onChange(presets.toSpliced(at, 1))}
            >
              <IconX size={14} stroke={1.6} aria-hidden="true" />
            </Button>
            <Target preset={preset} streams={streams} onChange={change} />
          </div>
        );
      })}
      <div>
        <Button
          blocked={presets.length >= MAX_PRESETS ? `A group has at most ${MAX_PRESETS} presets.` : null}
          onClick={() => onChange([...presets, { kind: 'publish' }])}
        >
          <IconPlus size={15} stroke={1.8} aria-hidden="true" />
          Add preset
        </Button>
      </div>
    </>
  );
}
