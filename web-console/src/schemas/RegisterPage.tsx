import { useNavigate, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import type { ApiError } from '../api/error';
import { useWrite } from '../api/use-write';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { useDebounced } from '../lib/use-debounced';
import { Button, ButtonLink } from '../ui/Button';
import { Code } from '../ui/Code';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Choice } from '../ui/Field';
import { FileTextField } from '../ui/FileTextField';
import { PlainField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { PageHead } from '../ui/Page';
import { Note } from '../ui/states';
import { checkSchema, type SchemaFormat, type SchemaInput, type SchemaVersion, useRegister, useVersion } from './api';
import { SchemaDiff } from './parts';
import { ReferenceFields } from './ReferenceFields';
import { excerpt, FORMATS, guessFormat, laidOut, readVersion, withReferences } from './schema-text';
import { SettingsButton } from './SettingsButton';

const FORMAT_OPTIONS = Object.entries(FORMATS).map(([value, label]) => ({ value: value as SchemaFormat, label }));

export function RegisterPage() {
  const account = useHere().account.id;
  const { name } = useSearch({ from: '/accounts/$account/schemas/~new' });
  return name ? <NextVersion key={name} account={account} name={name} /> : <Register account={account} />;
}

function NextVersion({ account, name }: { account: string; name: string }) {
  return (
    <Listing query={useVersion(account, name, 'latest')} what="the latest version" page>
      {(latest) => <Register account={account} latest={latest} />}
    </Listing>
  );
}

function formOf(latest: SchemaVersion | undefined) {
  return {
    name: latest?.subject ?? '',
    /** Undefined while the format is guessed from the text. */
    format: latest?.schemaType,
    text: latest ? laidOut(latest.schema) : '',
    references: latest?.references.map((one) => ({ ...one, version: String(one.version) })) ?? [],
  };
}

type Form = ReturnType<typeof formOf>;

function inputOf({ text, format, references }: Form) {
  return {
    schema: text,
    schemaType: format ?? guessFormat(text),
    // The registry reads -1 as the latest version.
    references: references.map((one) => ({ ...one, version: Number(readVersion(one.version)) || -1 })),
  };
}

function missing({ name, text, references }: Form): string | null {
  if (!name) return 'Give the schema a name.';
  if (/^\.\.?$/.test(name)) return 'A name cannot be . or .. because it is part of a URL.';
  if (!text.trim()) return 'Paste the schema or load its file.';
  return references.every((one) => one.name && one.subject && readVersion(one.version))
    ? null
    : 'Complete or remove each reference.';
}

function Register({ account, latest }: { account: string; latest?: SchemaVersion }) {
  const navigate = useNavigate();
  const denied = useDenied('schemas:write');
  const [form, setForm] = useState(() => formOf(latest));
  const input = inputOf(form);
  const register = useRegister(account, form.name);
  const check = useWrite({ changes: [], send: () => checkSchema(account, form.name, input) });
  const blocked = register.isPending || check.isPending ? 'The call is under way.' : missing(form);
  const error = check.call.error ?? register.call.error;
  const change = (more: Partial<Form>) => {
    setForm({ ...form, ...more });
    // A refusal stays in view while the person corrects the text.
    if (check.isPending || check.data?.is_compatible) check.reset();
  };
  const submit = (event: React.FormEvent) => {
    event.preventDefault();
    check.reset();
    register.mutate(input, {
      onSuccess: ({ subject, version }) => {
        noteDone(
          latest && version <= latest.version
            ? `This is already version ${version}.`
            : `Version ${version} registered.`,
        );
        void navigate({
          to: '/accounts/$account/schemas/$schema',
          params: { account, schema: subject },
          search: { version },
        });
      },
    });
  };
  const title = latest ? `New version of ${latest.subject}` : 'Register schema';
  return (
    <>
      <PageHead
        tab={title}
        title={<span className="break">{title}</span>}
        actions={latest ? <SettingsButton name={latest.subject} /> : null}
      />
      <div className="form-grid">
        <form noValidate onSubmit={submit}>
          <div className="stack section first">
            {latest ? null : (
              <PlainField
                label="Name"
                mono
                placeholder="orders-value"
                help="Confluent’s serializers call it the subject. An existing name gets a new version."
                value={form.name}
                onChange={(name) => change({ name })}
              />
            )}
            <Choice
              label="Format"
              short
              options={FORMAT_OPTIONS}
              value={input.schemaType}
              onChange={(format) => change({ format })}
            />
            <FileTextField label="Schema text" rows={18} value={form.text} onChange={(text) => change({ text })} />
            <ReferenceFields references={form.references} onChange={(references) => change({ references })} />
          </div>
          <div className="action-bar">
            <div className="outcome">
              {error ? (
                <Failure error={error} text={form.text} />
              ) : check.data?.is_compatible ? (
                <Note tone="steady" role="status" title="The schema is valid and compatible" />
              ) : check.data ? (
                <Incompatible reasons={check.data.messages} />
              ) : null}
            </div>
            <Button type="submit" look="primary" blocked={denied ?? blocked}>
              {latest ? 'Register version' : 'Register schema'}
            </Button>
            <Button
              blocked={blocked}
              onClick={() => {
                register.reset();
                check.mutate();
              }}
            >
              Check only
            </Button>
            <ButtonLink look="ghost" to="/accounts/$account/schemas" params={{ account }}>
              Cancel
            </ButtonLink>
          </div>
        </form>
        {latest ? <Preview latest={latest} input={input} /> : null}
      </div>
    </>
  );
}

function Preview({ latest, input }: { latest: SchemaVersion; input: SchemaInput }) {
  const after = useDebounced(withReferences(input), 300);
  const label = `Changes from version ${latest.version}`;
  return (
    <aside className="stack">
      <div className="label">{label}</div>
      <SchemaDiff before={withReferences(latest)} after={after} label={label} />
    </aside>
  );
}

function Incompatible({ reasons }: { reasons: readonly string[] }) {
  return (
    <Note tone="fault" role="alert" title="The change is not compatible">
      <ul className="break">
        {reasons.map((reason, at) => (
          <li key={at}>{reason}</li>
        ))}
      </ul>
    </Note>
  );
}

function Failure({ error, text }: { error: ApiError; text: string }) {
  const { messages, line } = error.problem?.params ?? {};
  if (Array.isArray(messages)) return <Incompatible reasons={messages.map(String)} />;
  if (typeof line !== 'number' || line < 1) return <ErrorLine error={error} />;
  return (
    <Note tone="fault" role="alert" title={`The schema has a mistake in line ${line}`}>
      <p className="break">{error.message}</p>
      <Code text={excerpt(text, line)} language="text" label={`Around line ${line}`} />
    </Note>
  );
}
