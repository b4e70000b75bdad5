import { Menu } from '@mantine/core';
import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { GuardedLink } from '../frame/GuardedLink';
import { useDenied } from '../frame/permissions';
import { plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { CopyButton } from '../ui/Copy';
import { SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { MoreActions } from '../ui/MoreActions';
import { PageHead, Section } from '../ui/Page';
import { PayloadCode } from '../ui/PayloadCode';
import { type SchemaVersion, useMatchingSchemas, useVersion, useVersions } from './api';
import { DeleteSchemaDialog } from './DeleteSchemaDialog';
import { BoundStreams, SchemaDiff } from './parts';
import { FORMATS, laidOut, withReferences } from './schema-text';
import { SchemaLink } from './SchemaLink';
import { SchemaTerraform } from './SchemaTerraform';
import { SettingsButton } from './SettingsButton';

const ROUTE = '/accounts/$account/schemas/$schema';

export function SchemaPage() {
  const { account, schema } = useParams({ from: ROUTE });
  return (
    <Listing query={useVersions(account, schema)} what="the schema" page>
      {(versions) => <Detail key={schema} account={account} name={schema} versions={versions} />}
    </Listing>
  );
}

const optionsOf = (versions: number[]) =>
  [...new Set(versions)]
    .sort((a, b) => b - a)
    .map((version) => ({ value: String(version), label: `Version ${version}` }));

function Detail({ account, name, versions }: { account: string; name: string; versions: number[] }) {
  const search = useSearch({ from: ROUTE });
  const navigate = useNavigate();
  const denied = useDenied('schemas:write');
  const [deleting, setDeleting] = useState<{ version?: number } | null>(null);
  const version = search.version ?? Math.max(...versions);
  const others = versions.filter((other) => other !== version);
  const compare = search.compare ?? others.findLast((other) => other < version);
  const shown = useVersion(account, name, version);
  const summary = useMatchingSchemas(account, name).data?.find((one) => one.name === name);
  const show = (next: typeof search) =>
    void navigate({ to: ROUTE, params: { account, schema: name }, search: next, replace: true, resetScroll: false });
  return (
    <>
      <PageHead
        tab={name}
        title={<span className="mono break">{name}</span>}
        facts={
          <>
            <span>{plural(versions.length, 'version')}</span>
            {summary ? (
              <>
                <span>Compatibility {summary.compatibility}</span>
                <span className="line">
                  Bound to <BoundStreams streams={summary.streams} />
                </span>
              </>
            ) : null}
          </>
        }
        actions={
          <>
            <SchemaTerraform account={account} name={name} />
            <SettingsButton name={name} />
            <GuardedLink
              needs="schemas:write"
              look="primary"
              to="/accounts/$account/schemas/~new"
              params={{ account }}
              search={{ name }}
            >
              New version
            </GuardedLink>
            <MoreActions what="delete" blocked={denied}>
              {others.length > 0 && versions.includes(version) ? (
                <Menu.Item onClick={() => setDeleting({ version })}>Delete version {version}</Menu.Item>
              ) : null}
              <Menu.Item onClick={() => setDeleting({})}>Delete schema</Menu.Item>
            </MoreActions>
          </>
        }
      />
      {others.length ? (
        <div className="toolbar with-fields">
          <SelectField
            label="Show"
            value={String(version)}
            options={optionsOf([...versions, version])}
            onChange={(next) => show({ version: Number(next) })}
          />
          <SelectField
            label="Compare with"
            value={String(compare ?? 0)}
            options={[{ value: '0', label: 'No version' }, ...optionsOf(others)]}
            onChange={(next) => show({ version, compare: Number(next) })}
          />
        </div>
      ) : null}
      <Listing query={shown} what={`version ${version}`}>
        {(found) => (
          <>
            {compare ? <Changes account={account} from={compare} to={found} /> : null}
            <VersionText version={found} />
          </>
        )}
      </Listing>
      {deleting ? (
        <DeleteSchemaDialog
          account={account}
          name={name}
          version={deleting.version}
          versions={versions.length}
          onClose={() => setDeleting(null)}
        />
      ) : null}
    </>
  );
}

function Changes({ account, from, to }: { account: string; from: number; to: SchemaVersion }) {
  const title = `Changes from version ${from} to ${to.version}`;
  return (
    <Section title={title}>
      <Listing query={useVersion(account, to.subject, from)} what={`version ${from}`}>
        {(before) => <SchemaDiff before={withReferences(before)} after={withReferences(to)} label={title} />}
      </Listing>
    </Section>
  );
}

function VersionText({ version }: { version: SchemaVersion }) {
  const text = laidOut(version.schema);
  return (
    <Section
      title={`Version ${version.version}${version.deleted ? ' (deleted)' : ''}`}
      aside={
        <>
          {FORMATS[version.schemaType]}, id {version.id}, registered <Ago time={new Date(version.ts).toISOString()} />
        </>
      }
      end={
        <CopyButton text={text} what="schema">
          Copy
        </CopyButton>
      }
    >
      <div className="stack">
        {version.references.map((reference) => (
          <p key={reference.name} className="small">
            <span className="mono break">{reference.name}</span> refers to{' '}
            <SchemaLink name={reference.subject} version={reference.version} />
          </p>
        ))}
        <PayloadCode
          key={version.id}
          text={text}
          json={version.schemaType !== 'PROTOBUF'}
          label={`Text of version ${version.version}`}
        />
      </div>
    </Section>
  );
}
