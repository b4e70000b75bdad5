import type { AccountOverview } from '../api/health';
import { plural } from '../lib/format';
import { lagWords } from '../lib/lag';
import { ButtonLink } from '../ui/Button';
import { Note } from '../ui/states';

/** A banner for the consumer that is worst off, when one does not do its work. */
export function WorstConsumer({ id, overview }: { id: string; overview: AccountOverview }) {
  const worst = overview.consumers_needing_look?.[0];
  if (worst?.health.state !== 'fault') return null;
  const params = { account: id, stream: worst.stream_name, consumer: worst.name };
  return (
    <Note
      tone="fault"
      title={
        <span className="break">
          {worst.name} on {worst.stream_name} is stuck.
        </span>
      }
      actions={
        <ButtonLink to="/accounts/$account/streams/$stream/consumers/$consumer" params={params}>
          See why and fix
        </ButtonLink>
      }
    >
      {worst.health.message}. It is {lagWords(worst)}, with {plural(BigInt(worst.lag_messages), 'message')} to
      acknowledge.
    </Note>
  );
}
