import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { type Column, DataTable } from '../ui/DataTable';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { Note } from '../ui/states';
import { SubjectChip } from '../ui/SubjectChip';
import { CopyTerraform } from '../ui/Terraform';
import { type Binding, type Bindings, useBindings } from './api';
import { BindingDialog, MODES, RemoveBindingDialog } from './BindingDialog';
import { SchemaLink } from './SchemaLink';
import { ViolationTable } from './ViolationTable';

const UNSYNCED: Record<Exclude<Bindings['state'], 'synced'>, string> = {
  pending: 'The latest change has not reached the stream yet',
  failed: 'The stream refused these bindings',
  conflict: 'The stream enforces other bindings than these',
  no_stream: 'The bindings are waiting for the stream',
};

const COLUMNS: Column<Binding>[] = [
  { id: 'filter', header: 'Subjects', cell: ({ filter }) => <SubjectChip subject={filter} /> },
  { id: 'mode', header: 'Mode', cell: ({ mode }) => MODES.find(({ value }) => value === mode)?.label },
  {
    id: 'schema',
    header: 'Schema',
    cell: (row) => (
      <>
        <SchemaLink name={row.schema} version={Number(row.version) || null} />{' '}
        <span className="mono ink3 break">{row.message_type}</span>
      </>
    ),
  },
  { id: 'framing', header: 'Framing', cell: ({ framing }) => (framing === 'confluent' ? 'Confluent' : 'Plain') },
];

export function BindingsTab({ stream }: { stream: Stream }) {
  return (
    <div style={{ marginTop: 16 }}>
      <Listing
        query={useBindings(stream.account_id, stream.name)}
        what="the schema bindings"
        columns={['Subjects', 'Schema']}
      >
        {(found) => (
          <>
            {found.state === 'synced' ? null : (
              <Note tone={found.state === 'pending' ? 'info' : 'fault'} role="status" title={UNSYNCED[found.state]}>
                <span className="break">{found.reason}</span>
              </Note>
            )}
            {found.origin ? (
              <Note tone="held" title={`These are the bindings of ${found.origin}`}>
                The mirror enforces them once it is promoted.
              </Note>
            ) : null}
            <BindingList stream={stream} current={found} />
            {found.bindings.length && !found.origin ? <RecentViolations current={found} /> : null}
          </>
        )}
      </Listing>
    </div>
  );
}

function BindingList({ stream, current }: { stream: Stream; current: Bindings }) {
  const account = stream.account_id;
  const { bindings, origin } = current;
  const blocked = useDenied('streams:write') ?? (origin ? `Change them on ${origin}.` : null);
  const [open, setOpen] = useState<{ base: Bindings; binding: Binding; remove?: true } | null>(null);
  const Dialog = open?.remove ? RemoveBindingDialog : BindingDialog;
  const blank = { filter: bindings.length ? '' : (stream.subjects[0] ?? ''), schema: '' };
  const actions: Column<Binding> = {
    id: 'actions',
    header: 'Actions',
    hiddenHeader: true,
    className: 'num',
    cell: (binding) => (
      <span className="line row-actions">
        <Button
          size="compact"
          blocked={blocked}
          aria-label={`Edit the binding of ${binding.filter}`}
          onClick={() => setOpen({ base: current, binding })}
        >
          Edit
        </Button>
        <Button
          size="compact"
          blocked={blocked}
          aria-label={`Remove the binding of ${binding.filter}`}
          onClick={() => setOpen({ base: current, binding, remove: true })}
        >
          Remove
        </Button>
      </span>
    ),
  };
  return (
    <Section
      title="Bindings"
      first
      end={
        <span className="line">
          {bindings.length && !origin ? (
            <CopyTerraform
              kind="schema_bindings"
              object={{ ...current, account_id: account }}
              what={`the bindings of ${stream.name}`}
            />
          ) : null}
          <Button look="primary" blocked={blocked} onClick={() => setOpen({ base: current, binding: blank })}>
            Add binding
          </Button>
        </span>
      }
    >
      {bindings.length ? (
        <DataTable
          caption="Schema bindings"
          columns={[...COLUMNS, actions]}
          rows={bindings}
          rowId={({ filter }) => filter}
        />
      ) : (
        <p className="ink2">
          No binding yet. A binding checks the payloads on some subjects against a{' '}
          <Link to="/accounts/$account/schemas" params={{ account }}>
            registered schema
          </Link>
          .
        </p>
      )}
      {open ? <Dialog base={open.base} binding={open.binding} onClose={() => setOpen(null)} /> : null}
    </Section>
  );
}

function RecentViolations({ current: { stream, checks } }: { current: Bindings }) {
  const tally = Object.entries({
    checked: checks?.checked,
    rejected: checks?.rejected,
    'stored with a warning': checks?.warned,
  })
    .flatMap(([what, amount = '0']) => (amount === '0' ? [] : `${count(amount)} ${what}`))
    .join(', ');
  return (
    <Section title="Recent violations" aside={checks && `${tally || 'Nothing checked yet'} by the current leader`}>
      {checks?.violations.length ? (
        <ViolationTable stream={stream} violations={checks.violations} />
      ) : (
        <p className="ink2">{checks ? 'None.' : 'The stream has not reported its checks.'}</p>
      )}
    </Section>
  );
}
