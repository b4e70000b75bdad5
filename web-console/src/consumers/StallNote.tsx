import { useSetUpDeadLetters } from '../dead-letters/api';
import { api, body } from '../api/client';
import { useLiveInterval } from '../api/queries';
import { useQuery } from '../api/use-query';
import type { Consumer } from '../api/types';
import { useConsumerClients } from '../connections/ConsumerClients';
import { clientName } from '../connections/words';
import { GuardedLink } from '../frame/GuardedLink';
import { useDenied } from '../frame/permissions';
import { type Stall, stallOf, type Worker } from './consumer-stall';
import { count, dateTime } from '../lib/format';
import { usePrefs } from '../lib/prefs';
import { streamTaking } from '../lib/stream-words';
import { Button, ButtonLink } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { ErrorLine } from '../ui/ErrorPanel';
import { Note } from '../ui/states';

/** The reasons for which the broker's own words add something. */
const DETAILED = ['dead_letter_refused', 'keys_blocked', 'rate_limited'];

/** The streams that take a consumer's dead letters; undefined until they are read, and without a subject. */
function useDeadLetterStreams({ account_id: account, dead_letter_subject: subject }: Consumer) {
  return useQuery({
    queryKey: ['streams', account, 'taking', subject],
    queryFn: async () =>
      body(
        await api.GET('/v1/accounts/{account}/streams', {
          params: { path: { account }, query: { subject: subject ?? '', allow_stale: true } },
        }),
      ),
    enabled: Boolean(subject),
    refetchInterval: useLiveInterval(),
  }).data;
}

/** Undefined unless every node has answered and one page holds them all. */
function useWorkers(consumer: Consumer): Worker[] | undefined {
  const clients = useConsumerClients({
    accountId: consumer.account_id,
    stream: consumer.stream_name,
    consumer: consumer.name,
    deliverSubject: consumer.deliver_subject,
  });
  if (clients.missing.length > 0 || clients.hasNextPage || clients.isPlaceholderData) return undefined;
  return clients.data?.map((client) => ({ name: clientName(client), connectedAt: client.connected_at }));
}

/** Why the consumer delivers nothing, and the next move. */
export function StallNote({ consumer }: { consumer: Consumer }) {
  const { zone } = usePrefs();
  const streams = useDeadLetterStreams(consumer);
  const subject = consumer.dead_letter_subject;
  const target = subject ? streamTaking(subject, streams?.data ?? []) : undefined;
  const missing = subject && streams?.page.next === null && !target;
  const stall = stallOf(consumer, useWorkers(consumer));
  const until = stall?.reason === 'paused' && consumer.pause_until;
  // The broker's sentence adds facts only for a refusal and for reasons that the console does not know.
  const detail =
    stall && (DETAILED.includes(stall.reason) || stall.advice === '') ? consumer.status?.stall_detail : null;
  return (
    <>
      {missing ? <MissingTarget consumer={consumer} /> : null}
      {stall && !(missing && stall.reason === 'dead_letter_refused') ? (
        <Note
          tone={stall.state}
          title={<span className="break">{until ? `Paused until ${dateTime(until, zone)}.` : stall.title}</span>}
          actions={<NextMove consumer={consumer} stall={stall} target={target?.name} />}
        >
          {detail ? <p className="break">{detail}</p> : null}
          {stall.advice}
        </Note>
      ) : null}
    </>
  );
}

function NextMove({ consumer, stall, target }: { consumer: Consumer; stall: Stall; target: string | undefined }) {
  const params = { account: consumer.account_id, stream: consumer.stream_name, consumer: consumer.name };
  const edit = (
    <GuardedLink
      needs="consumers:write"
      to="/accounts/$account/streams/$stream/consumers/$consumer/edit"
      params={params}
    >
      Change settings
    </GuardedLink>
  );
  if (stall.redeliver) {
    return (
      <GuardedLink
        needs="consumers:write"
        to="/accounts/$account/streams/$stream/consumers/$consumer"
        params={params}
        search={{ move: 'seq' }}
      >
        Redeliver after the fix
      </GuardedLink>
    );
  }
  switch (stall.reason) {
    case 'ack_window_full':
    case 'keys_blocked':
    case 'rate_limited':
      return edit;
    case 'filter_matches_nothing':
      return (
        <>
          <ButtonLink to="/accounts/$account/streams/$stream" params={params} search={{ tab: 'subjects' }}>
            See subjects
          </ButtonLink>
          {edit}
        </>
      );
    case 'nobody_pulling':
      return (
        <ButtonLink to="/accounts/$account/connect" params={params}>
          Connect a worker
        </ButtonLink>
      );
    case 'dead_letter_refused':
      return target ? (
        <ButtonLink to="/accounts/$account/streams/$stream" params={{ ...params, stream: target }}>
          Open their stream
        </ButtonLink>
      ) : null;
    default:
      return null;
  }
}

function MissingTarget({ consumer }: { consumer: Consumer }) {
  const setUp = useSetUpDeadLetters();
  const no = useDenied('streams:write');
  const waiting = consumer.status?.dead_letters?.waiting ?? 0;
  const make = () =>
    setUp.mutate(
      { account: consumer.account_id, stream: consumer.stream_name, consumer: consumer.name },
      { onSuccess: (made) => noteDone(`Dead letters are kept in ${made.dead_letter_stream}.`) },
    );
  return (
    <Note
      tone={waiting ? 'fault' : 'watch'}
      title={<span className="break">No stream takes its dead letters on {consumer.dead_letter_subject}.</span>}
      actions={
        <Button blocked={no ?? (setUp.isPending ? 'The call is under way.' : null)} onClick={make}>
          Set up the stream
        </Button>
      }
    >
      Failed messages wait in {consumer.stream_name} until one does.{waiting ? ` Waiting now: ${count(waiting)}.` : ''}
      {setUp.call.error ? <ErrorLine error={setUp.call.error} /> : null}
    </Note>
  );
}
