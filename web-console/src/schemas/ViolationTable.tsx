import { Link } from '@tanstack/react-router';
import { useHere } from '../frame/here';
import { count } from '../lib/format';
import { Ago } from '../ui/Ago';
import { type Column, DataTable } from '../ui/DataTable';
import { StateMark } from '../ui/StateMark';
import type { Violation } from './api';

/** Recent violations, or those of a trial. A trial's messages open in a new tab, which keeps the dialog. */
export function ViolationTable({ stream, violations }: { stream: string; violations: readonly Violation[] }) {
  const account = useHere().account.id;
  const columns: Column<Violation & { id: string }>[] = [
    {
      id: 'message',
      header: 'Message',
      cell: ({ seq, rejected, time }) => (
        <span className="two-lines nowrap">
          {seq ? (
            <Link
              target="_blank"
              to="/accounts/$account/streams/$stream"
              params={{ account, stream }}
              search={{ message: seq }}
            >
              Sequence {count(seq)}
            </Link>
          ) : (
            <StateMark state={rejected ? 'fault' : 'watch'}>{rejected ? 'Rejected' : 'Stored'}</StateMark>
          )}
          <span className="tiny ink3">
            <Ago time={time} />
          </span>
        </span>
      ),
    },
    {
      id: 'violation',
      header: 'Violation',
      cell: ({ path, rule, subject, schema, version }) => (
        <span className="two-lines break">
          <span>
            {path ? <span className="mono">{path}: </span> : null}
            {rule}
          </span>
          <span className="tiny ink3">
            on {subject}, against {version ? `${schema} v${version}` : schema}
          </span>
        </span>
      ),
    },
  ];
  return (
    <DataTable
      caption="Violations"
      columns={columns}
      rows={violations.map((one, at) => ({ ...one, id: one.seq ?? `violation-${at}` }))}
      rowId={({ id }) => id}
    />
  );
}
