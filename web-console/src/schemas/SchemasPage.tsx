import { IconPlus, IconSearch } from '@tabler/icons-react';
import { Link, useNavigate, useSearch } from '@tanstack/react-router';
import { GuardedLink } from '../frame/GuardedLink';
import { useHere } from '../frame/here';
import { useDebounced } from '../lib/use-debounced';
import { useTyped } from '../messages/FilterForm';
import { Ago } from '../ui/Ago';
import { Command } from '../ui/Copy';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { PageHead, Section } from '../ui/Page';
import { Empty } from '../ui/states';
import { registryUrl, type SchemaSummary, useSchemas } from './api';
import { BoundStreams } from './parts';
import { FORMATS } from './schema-text';
import { SettingsButton } from './SettingsButton';

const DETAIL = '/accounts/$account/schemas/$schema';

const columnsOf = (account: string): Column<SchemaSummary>[] => [
  {
    id: 'name',
    header: 'Schema',
    cell: ({ name }) => (
      <Link className="resource" to={DETAIL} params={{ account, schema: name }}>
        {name}
      </Link>
    ),
  },
  { id: 'format', header: 'Format', cell: (row) => FORMATS[row.schema_type] },
  { id: 'compatibility', header: 'Compatibility', className: 'from-desk', cell: (row) => row.compatibility },
  { id: 'streams', header: 'Bound to', className: 'from-desk', cell: (row) => <BoundStreams streams={row.streams} /> },
  { id: 'version', header: 'Latest version', className: 'num', cell: (row) => row.latest_version },
  { id: 'changed', header: 'Registered', className: 'num from-desk', cell: (row) => <Ago time={row.updated_at} /> },
];

export function SchemasPage() {
  const account = useHere().account.id;
  const org = useHere().org.id;
  const { q = '' } = useSearch({ from: '/accounts/$account/schemas/' });
  const navigate = useNavigate();
  const [typed, setTyped] = useTyped(q);
  const filter = useDebounced(q.trim(), 250);
  const schemas = useSchemas(account, filter || undefined);
  const search = (text: string) => {
    setTyped(text);
    void navigate({
      to: '/accounts/$account/schemas',
      params: { account },
      search: { q: text || undefined },
      replace: true,
    });
  };
  const register = (
    <GuardedLink needs="schemas:write" look="primary" to="/accounts/$account/schemas/~new" params={{ account }}>
      <IconPlus size={15} stroke={1.8} aria-hidden="true" />
      Register schema
    </GuardedLink>
  );
  const empty = filter ? (
    <Empty title="No schema matches" drawing={false}>
      <p className="ink2 break">No name contains “{filter}”.</p>
    </Empty>
  ) : (
    <Empty title="No schema yet">
      <p className="ink2">
        A schema describes a payload in JSON Schema, Avro or Protobuf. A stream that is bound to it can refuse messages
        that do not fit.
      </p>
      {register}
    </Empty>
  );
  return (
    <>
      <PageHead
        tab="Schemas"
        title="Schemas"
        actions={
          <>
            <SettingsButton />
            {register}
          </>
        }
      />
      {q || filter || schemas.data?.length !== 0 ? (
        <div className="toolbar">
          <label className="input fill">
            <IconSearch size={15} stroke={1.6} aria-hidden="true" />
            <span className="vh">Filter schemas</span>
            <input placeholder="Filter by name" value={typed} onChange={(event) => search(event.target.value)} />
          </label>
        </div>
      ) : null}
      <Listing query={schemas} what="schemas" columns={['Schema', 'Format', 'Latest version']} empty={empty}>
        {(rows) => (
          <>
            <DataTable
              caption="Schemas"
              columns={columnsOf(account)}
              rows={rows}
              rowId={({ name }) => name}
              onOpen={({ name }) => void navigate({ to: DETAIL, params: { account, schema: name } })}
            />
            <MoreRows pages={schemas} />
          </>
        )}
      </Listing>
      <Section title="Registry URL">
        <div className="stack">
          <p className="small ink2">
            Confluent’s serializers use this URL, with any user name and an{' '}
            <Link to="/orgs/$org/service-accounts" params={{ org }}>
              API token
            </Link>{' '}
            as the password.
          </p>
          <Command what="registry URL">{registryUrl(account)}</Command>
        </div>
      </Section>
    </>
  );
}
