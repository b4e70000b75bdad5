import { Link } from '@tanstack/react-router';
import { Fragment } from 'react';
import { bytes, count, plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import type { Connector } from './api';
import { retriesEach } from './connector-form';
import { Guarantee } from './parts';
import { isInbound, remoteName } from './words';

/** Terms and values. A term without a value is left out. */
function Facts({ facts }: { facts: Record<string, React.ReactNode> }) {
  return (
    <dl className="pairs">
      {Object.entries(facts).map(([term, value]) =>
        value ? (
          <Fragment key={term}>
            <dt>{term}</dt>
            <dd>{value}</dd>
          </Fragment>
        ) : null,
      )}
    </dl>
  );
}

const mono = (text: string | null | undefined) => text && <span className="mono">{text}</span>;

export function Progress({ connector }: { connector: Connector }) {
  const { status, stream, account_id: account } = connector;
  const letters = count(status.dead_lettered);
  return (
    <Facts
      facts={{
        Lag: status.lag === null ? 'unknown' : plural(status.lag, 'message'),
        Copied: plural(status.copied, 'message'),
        Skipped: status.skipped > 0 && count(status.skipped),
        'Dead letters':
          status.dead_lettered > 0 && !isInbound(connector.type) ? (
            <Link
              to="/accounts/$account/dead-letters"
              params={{ account }}
              search={{ stream, consumer: `connector-${connector.id}` }}
            >
              {letters}
            </Link>
          ) : (
            letters
          ),
        Consumer: !isInbound(connector.type) && (
          <Link
            to="/accounts/$account/streams/$stream/consumers/$consumer"
            params={{ account, stream, consumer: `connector-${connector.id}` }}
          >
            Position and pending messages
          </Link>
        ),
        'Last success': status.last_success_at ? <Ago time={status.last_success_at} /> : 'none yet',
        'Last error': status.last_error_at ? (
          <>
            <Ago time={status.last_error_at} />: {status.last_error}
          </>
        ) : (
          'none'
        ),
      }}
    />
  );
}

export function Settings({ connector }: { connector: Connector }) {
  const { type, kafka, rabbitmq, webhook, tls } = connector;
  return (
    <Facts
      facts={{
        Hosts: mono((kafka?.bootstrap_servers ?? rabbitmq?.hosts)?.join(', ') ?? webhook?.origin),
        Topic: mono(kafka?.topic),
        'Record key': mono(kafka?.key),
        'Maximum request size': kafka?.max_request_bytes && bytes(kafka.max_request_bytes),
        'Virtual host': mono(rabbitmq?.vhost),
        Queue: mono(rabbitmq?.queue),
        Exchange: type === 'rabbitmq_out' && mono(remoteName(connector)),
        'Routing key': type === 'rabbitmq_out' && (mono(rabbitmq?.routing_key) || 'the message’s subject'),
        'Repeated message ids': type === 'rabbitmq_in' && (rabbitmq?.deduplicate ? 'dropped' : 'stored'),
        'Concurrent requests': webhook?.concurrency,
        'Time-out': webhook?.timeout,
        'A failed call':
          webhook &&
          (retriesEach(connector.on_error, webhook.concurrency)
            ? `is retried after ${webhook.retry_delays.join(', then ')}, for ${webhook.max_attempts} attempts`
            : 'is retried while later messages wait'),
        'Content type': mono(webhook?.content_type),
        'User name': mono(kafka?.username ?? rabbitmq?.username),
        'SASL mechanism': kafka?.sasl_mechanism,
        TLS: [tls.enabled ? 'on' : 'off', tls.ca && 'own CA', tls.certificate && 'client certificate']
          .filter(Boolean)
          .join(', '),
        'Stored secrets': mono(connector.secrets_set.join(', ')),
        'Subject prefix': mono(connector.subject_prefix),
        Subjects: !isInbound(type) && (mono(connector.filter_subjects.join(', ')) || 'the whole stream'),
        'Starts with': `${connector.start} messages`,
        'A refused message':
          connector.on_error === 'stall' ? 'stalls the connector' : <>goes to {mono(connector.dead_letter_subject)}</>,
        Delivery: <Guarantee type={type} guarantee={kafka?.guarantee} />,
        Id: mono(connector.id),
      }}
    />
  );
}
