import { useState } from 'react';
import { api, body } from '../api/client';
import type { SigningKeyGroup } from '../api/types';
import { useDryRun } from '../api/use-dry-run';
import { useWrite } from '../api/use-write';
import { plural } from '../lib/format';
import { publicKeyProblem } from '../lib/nkey';
import { followsDefaults } from '../lib/permissions';
import { passesForService, presetProblem, templateSubjectProblem, tidyPreset, wholeStreamProblem } from './presets';
import { slugProblem } from '../lib/slug';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Field } from '../ui/Field';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, More, PlainField } from '../ui/FormFields';
import { SubjectList } from '../ui/SubjectChip';
import { SubjectInput } from '../streams/SubjectInput';
import { GroupKeyFields, type OwnKey } from './GroupKeyFields';
import { PresetFields } from './PresetFields';
import { connectionsText, OF_END_USERS, readConnections } from './user-connections';

type Template = SigningKeyGroup['template'];

const LISTS = [
  ['publish', 'allow', 'May publish'],
  ['publish', 'deny', 'May not publish'],
  ['subscribe', 'allow', 'May subscribe'],
  ['subscribe', 'deny', 'May not subscribe'],
] as const;

function CompiledSubjects({ account, template }: { account: string; template: Template }): React.ReactElement {
  const compiled = useDryRun(['template', account, template], 'yes', async () =>
    body(
      await api.POST('/v1/accounts/{account}/signing-key-groups/actions/check', {
        params: { path: { account } },
        body: template,
      }),
    ),
  );
  if (compiled.state === 'refused') return <ErrorLine error={compiled.error} />;
  if (compiled.state !== 'fits') return <p className="ink2">Reading the subjects</p>;
  return (
    <dl className="pairs">
      {LISTS.map(([side, list, label]) => {
        const subjects = compiled.answer[side]?.[list] ?? [];
        return subjects.length ? (
          <div key={label} style={{ display: 'contents' }}>
            <dt>{label}</dt>
            <dd className="line wrap">
              <SubjectList subjects={subjects} most={subjects.length} />
            </dd>
          </div>
        ) : null;
      })}
    </dl>
  );
}

function readDraft(draft: Template) {
  const presets = draft.presets ?? [];
  const lists = LISTS.map(([side, list]) => draft[side]?.[list] ?? []);
  const listProblems = lists.map((subjects) => subjects.map(templateSubjectProblem).find(Boolean));
  const problem = [...presets.map(presetProblem), ...listProblems].find(Boolean) ?? null;
  return { template: { ...draft, presets: presets.map(tidyPreset) }, presets, lists, listProblems, problem };
}

function TemplateFields({
  account,
  draft,
  onChange,
}: {
  account: string;
  draft: Template;
  onChange: (draft: Template) => void;
}) {
  const { template, presets, lists, listProblems, problem } = readDraft(draft);
  return (
    <>
      <PresetFields account={account} presets={presets} onChange={(next) => onChange({ ...draft, presets: next })} />
      <More title="Custom allow and deny rules" open={lists.some((subjects) => subjects.length > 0)}>
        <div className="stack">
          {LISTS.map(([side, list, label], at) => (
            <Field key={label} label={label} optional error={listProblems[at]}>
              {(id, described) => (
                <SubjectInput
                  id={id}
                  describedBy={described}
                  subjects={lists[at] ?? []}
                  wrong={Boolean(listProblems[at])}
                  onChange={(subjects) => onChange({ ...draft, [side]: { ...draft[side], [list]: subjects } })}
                />
              )}
            </Field>
          ))}
        </div>
      </More>
      {presets.length === 0 ? (
        <p className="small" role="status">
          {followsDefaults(template)
            ? 'Without a preset or subject, users have the account’s default permissions, or may do everything if it has none.'
            : 'Without a preset, an empty “May publish” or “May subscribe” allows everything that is not denied.'}
        </p>
      ) : problem ? null : (
        <More title="The subjects that this allows" open={false}>
          <CompiledSubjects account={account} template={template} />
        </More>
      )}
    </>
  );
}

/** The template as the form edits it. A group with a private inbox is for end users, unless the person says otherwise. */
function useTemplate(account: string, group: SigningKeyGroup | null) {
  // It also carries the fields that this form does not show, since a template is replaced whole.
  const [draft, setDraft] = useState<Template>(group?.template ?? { presets: [{ kind: 'publish' }] });
  const [bound, setBound] = useState(connectionsText(group?.template.connections));
  const [ofServices, setOfServices] = useState(group !== null && passesForService(group.template));
  const { template: rights, presets, problem: rightsProblem } = readDraft(draft);
  const { problem: boundProblem, ...connections } = readConnections(bound, !group);
  const unclear = passesForService(rights);
  const ofEndUsers = presets.some(({ kind }) => kind === 'inbox') && !(unclear && ofServices);
  const leak = unclear && ofEndUsers ? wholeStreamProblem(presets) : null;
  const fields = (
    <>
      <TemplateFields account={account} draft={draft} onChange={setDraft} />
      {unclear ? (
        <CheckField
          text="Its users are my own services"
          help="A service shares one user among its instances, and may read every message of the streams that it consumes."
          checked={ofServices}
          onChange={setOfServices}
          error={leak}
        />
      ) : null}
      <PlainField
        label="Connections of each user"
        optional
        placeholder={!group && ofEndUsers ? `${OF_END_USERS} for end users` : 'Unlimited'}
        help="At a time, over all of a user’s credentials. A dead connection gives way to a new one."
        value={bound}
        onChange={setBound}
        error={boundProblem}
      />
    </>
  );
  const template = { ...rights, ...(unclear && ofEndUsers ? { connections: OF_END_USERS } : {}), ...connections };
  return { template, fields, problem: rightsProblem ?? leak ?? boundProblem };
}

function leadOf(group: SigningKeyGroup | null): string {
  if (group?.unscoped) return 'This key is unscoped: each JWT sets its own permissions.';
  if (!group || (group.key_holder !== 'tenant' && !group.user_count))
    return 'A signing-key group decides what its users may do.';
  const users = group.user_count ? plural(group.user_count, 'user') : 'users';
  return `New rights reach its ${users} within seconds, also on open connections.`;
}

interface Props {
  account: string;
  /** Null creates one. */
  group: SigningKeyGroup | null;
  onClose: () => void;
}

export function GroupDialog({ account, group, onClose }: Props): React.ReactElement {
  const [name, setName] = useState(group?.name ?? '');
  const [description, setDescription] = useState(group?.description ?? '');
  const [ownKey, setOwnKey] = useState<OwnKey | null>(null);
  const { template, fields, problem } = useTemplate(account, group);
  const unscoped = (group ?? ownKey)?.unscoped ?? false;
  const keyProblem = ownKey && publicKeyProblem(ownKey.public_key, 'account');

  const save = useWrite({
    changes: ['groups', 'users'],
    send: (form: { name: string; description: string; template?: Template } & Partial<OwnKey>, header) =>
      group
        ? api.PATCH('/v1/signing-key-groups/{group}', {
            params: { path: { group: group.id }, header: { 'If-Match': group.etag } },
            headers: { 'Content-Type': 'application/merge-patch+json' },
            body: form,
          })
        : api.POST('/v1/accounts/{account}/signing-key-groups', { params: { path: { account }, header }, body: form }),
  });
  const done = (): void => {
    noteDone(`Group ${name} ${group ? 'changed' : 'created'}.`);
    onClose();
  };

  return (
    <FormDialog
      opened
      onClose={onClose}
      title={group ? `Edit group ${group.name}` : 'Create group'}
      lead={leadOf(group)}
      act={group ? 'Save group' : 'Create group'}
      blocked={slugProblem(name) ?? keyProblem ?? (unscoped ? null : problem)}
      call={save.call}
      onSubmit={() =>
        save.mutate({ name, description, ...ownKey, ...(unscoped ? {} : { template }) }, { onSuccess: done })
      }
    >
      <PlainField
        label="Name"
        mono
        autoFocus
        placeholder="order-workers"
        value={name}
        onChange={setName}
        error={name ? slugProblem(name) : null}
      />
      <PlainField label="Description" optional value={description} onChange={setDescription} />
      {group ? null : <GroupKeyFields value={ownKey} onChange={setOwnKey} />}
      {unscoped ? null : fields}
    </FormDialog>
  );
}
