import { Link } from '@tanstack/react-router';
import type { Consumer } from '../api/types';
import { elapsedShort } from '../lib/duration';
import { count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';

/** How the workers have answered since the consumer got its present leader. */
export function AnswersSection({ consumer }: { consumer: Consumer }) {
  const { zone } = usePrefs();
  const { status, account_id: account, stream_name: stream } = consumer;
  if (!status) {
    return (
      <Section title="Acknowledgements">
        <StateMark state="stale">The broker gave no counts.</StateMark>
      </Section>
    );
  }
  const { p50, p99, max, count: measured } = status.ack_latency;
  return (
    <Section
      title="Acknowledgements"
      aside={status.counted_since ? `since ${dateTime(status.counted_since, zone)}` : null}
    >
      <dl className="pairs">
        <dt>Acks</dt>
        <dd>{count(status.acks)}</dd>
        <dt>Naks</dt>
        <dd>{count(status.naks)}</dd>
        <dt>Terms</dt>
        <dd>{count(status.terms)}</dd>
        <dt>Redeliveries</dt>
        <dd>{count(status.redeliveries)}</dd>
        <dt>Ack latency</dt>
        <dd>
          {measured === '0'
            ? 'no ack yet'
            : `median ${elapsedShort(p50)}, p99 ${elapsedShort(p99)}, longest ${elapsedShort(max)}`}
        </dd>
        {status.dead_letters ? (
          <>
            <dt>Dead letters</dt>
            <dd>
              <Link
                to="/accounts/$account/dead-letters"
                params={{ account }}
                search={{ stream, consumer: consumer.name }}
              >
                {count(status.dead_letters.stored)} stored
              </Link>
              {status.dead_letters.waiting ? `, ${count(status.dead_letters.waiting)} waiting` : ''}
              {status.dead_letters.removed === '0'
                ? ''
                : `, ${count(status.dead_letters.removed)} removed from ${stream} while waiting`}
            </dd>
          </>
        ) : null}
      </dl>
    </Section>
  );
}
