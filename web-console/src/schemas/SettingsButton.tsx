import { useState } from 'react';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { Choice } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { type Settings, useSaveSettings, useSettings } from './api';

const LEVELS: Record<Settings['compatibilityLevel'], string> = {
  BACKWARD: 'A new version must read data of the previous one. Upgrade consumers first.',
  BACKWARD_TRANSITIVE: 'A new version must read data of all earlier ones.',
  FORWARD: 'The previous version must read data of a new one. Upgrade publishers first.',
  FORWARD_TRANSITIVE: 'All earlier versions must read data of a new one.',
  FULL: 'A new version and the previous one must read each other’s data.',
  FULL_TRANSITIVE: 'A new version and all earlier ones must read each other’s data.',
  NONE: 'Any change is accepted.',
};

/** Edits the compatibility and mode of a schema name, or without one the registry's defaults. */
export function SettingsButton({ name }: { name?: string }) {
  const [opened, setOpened] = useState(false);
  return (
    <>
      <Button onClick={() => setOpened(true)}>{name ? 'Schema settings' : 'Registry settings'}</Button>
      {opened ? <SettingsDialog name={name} onClose={() => setOpened(false)} /> : null}
    </>
  );
}

function SettingsDialog({ name, onClose }: { name: string | undefined; onClose: () => void }) {
  const account = useHere().account.id;
  const query = useSettings(account, name);
  const save = useSaveSettings(account, name);
  const [changed, setChanged] = useState<Partial<Settings>>({});
  const change = (more: Partial<Settings>) => setChanged({ ...changed, ...more });
  const blocked = useDenied('schemas:write') ?? (Object.keys(changed).length ? null : 'Nothing is changed yet.');
  const onSuccess = () => {
    noteDone('Settings saved.');
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={name ? <span className="break">Settings of {name}</span> : 'Registry settings'}
      lead={
        name
          ? 'What you change here overrides the registry’s settings.'
          : 'They apply to schemas without settings of their own.'
      }
      act="Save settings"
      blocked={blocked}
      call={save.call}
      onSubmit={() => save.mutate(changed, { onSuccess })}
    >
      <Listing query={query} what="the settings" rows={3}>
        {(saved) => {
          const { compatibilityLevel: level, compatibilityPolicy: policy, mode } = { ...saved, ...changed };
          return (
            <>
              <SelectField
                label="Compatibility"
                value={level}
                help={LEVELS[level]}
                options={Object.keys(LEVELS).map((value) => ({ value, label: value }))}
                onChange={(next) => change({ compatibilityLevel: next as typeof level })}
              />
              <CheckField
                text="Lenient policy for JSON Schema"
                help="Assumes that publishers send only declared properties, so an open object can gain an optional one."
                checked={policy === 'LENIENT'}
                onChange={(on) => change({ compatibilityPolicy: on ? 'LENIENT' : 'STRICT' })}
              />
              <Choice
                label="Mode"
                value={mode}
                onChange={(next) => change({ mode: next })}
                help="Import lets the API register schemas with the ids and versions of another registry."
                options={[
                  { value: 'READWRITE', label: 'Read and write' },
                  { value: 'READONLY', label: 'Read only' },
                  { value: 'IMPORT', label: 'Import' },
                ]}
              />
            </>
          );
        }}
      </Listing>
    </FormDialog>
  );
}
