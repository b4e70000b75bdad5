import { Link } from '@tanstack/react-router';
import type { AccountOverview } from '../api/health';
import type { Account } from '../api/types';
import { count } from '../lib/format';
import { type Look, needsLook } from './needs-look';
import { type Column, DataTable } from '../ui/DataTable';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';

const MOST = 8;

function Where({ account, look }: { account: string; look: Look }) {
  const { to } = look;
  if (to.page === 'stream') return <Link className="resource" to="/accounts/$account/streams/$stream" params={{ account, stream: to.stream }}>{look.name}</Link>;
  if (to.page === 'consumer') {
    return (
      <Link className="resource" to="/accounts/$account/streams/$stream/consumers/$consumer" params={{ account, stream: to.stream, consumer: to.consumer }}>
        {look.name}
      </Link>
    );
  }
  return <Link to="/accounts/$account/settings" params={{ account }}>{look.name}</Link>;
}

/** Open trouble of the account, worst first; nothing at all while all is well. */
export function NeedsLook({ id, account, overview }: { id: string; account: Account | undefined; overview: AccountOverview | undefined }) {
  const found = needsLook({ account, overview });
  if (found.length === 0) return null;
  const consumers = overview?.consumers_needing_look_count ?? 0;
  const unlisted = overview ? overview.streams_with_problems_count + consumers - overview.streams_with_problems.length - (overview.consumers_needing_look?.length ?? 0) : 0;
  const all = found.length + unlisted;
  const columns: Column<Look>[] = [
    { id: 'where', header: 'Where', cell: (look) => <Where account={id} look={look} /> },
    {
      id: 'what',
      header: 'What',
      cell: (look) => (
        <>
          <StateMark state={look.state}>
            <span className="wrap-words">{look.word}</span>
          </StateMark>
          <div className="only-phone tiny ink3">{look.more}</div>
        </>
      ),
    },
    { id: 'more', header: 'Figures', hiddenHeader: true, className: 'num from-desk', cellClassName: 'ink3', cell: (look) => look.more },
  ];
  return (
    <Section
      title="Needs a look"
      aside={all > MOST ? `${MOST} of ${count(all)}` : null}
      end={
        consumers ? (
          <Link to="/accounts/$account/consumers" params={{ account: id }} search={{ view: 'needs_look' }}>
            All that are stuck
          </Link>
        ) : null
      }
    >
      <DataTable caption="What needs a look, worst first" columns={columns} rows={found.slice(0, MOST)} rowId={(look) => `${look.name}/${look.word}`} />
    </Section>
  );
}
