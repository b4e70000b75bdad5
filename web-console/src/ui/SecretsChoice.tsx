import type { UseQueryResult } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, useState } from 'react';
import { api } from '../api/client';
import type { components } from '../api/schema';
import { fromNow } from '../lib/format';
import { useNow } from '../lib/use-now';
import { Choice } from './Field';
import { CheckField } from './FormFields';
import { Listing } from './Listing';

export type Secret = components['schemas']['MemberSecret'];

/** The API's parameter `secrets`. */
export type Stated = { secrets?: 'revoke' | 'keep' };

/** The empty text stands for no choice yet. */
export type Answer = '' | 'revoke' | 'keep' | 'some';

interface Page {
  data: Secret[];
  page: { next?: string | null };
}

const KINDS = { credential: 'Credential', password: 'NATS password', token: 'Token' } as const;
const MOST_LISTED = 10;

export const UNDECIDED = 'Choose whether to revoke or keep the secrets.';

export const secretCount = (count: number): string => (count === 1 ? '1 secret' : `${count} secrets`);

export async function readSecrets(
  read: (query: { 'page[size]': number; 'page[after]'?: string }) => Promise<Page>,
): Promise<Secret[]> {
  const all: Secret[] = [];
  let after: string | undefined;
  do {
    const { data, page } = await read({ 'page[size]': 500, 'page[after]': after });
    all.push(...data);
    after = page.next ?? undefined;
  } while (after);
  return all;
}

async function revoke({ id, kind }: Secret): Promise<void> {
  if (kind === 'token') await api.DELETE('/v1/tokens/{token}', { params: { path: { token: id } } });
  else
    await api.POST('/v1/issuances/{issuance}/actions/revoke', {
      params: { path: { issuance: id } },
      body: { reason: 'member removed' },
    });
}

interface QuestionProps {
  count: number;
  /** Whether the person who answers was shown them. */
  own: boolean;
  /** Whether single secrets can be ticked. */
  single?: boolean;
  value: Answer;
  onChange: (value: Answer) => void;
}

export function SecretsQuestion({ count, own, single, value, onChange }: QuestionProps): ReactElement {
  const who = own ? 'you' : 'this person';
  const help = {
    '': `Applications may use them, and ${who} may have a copy.`,
    revoke: 'Applications that use them stop. Rotate those first.',
    keep: `They work until they expire, also for ${who}. Rotate them soon.`,
    some: `Ticked ones are revoked. The others work until they expire, also for ${who}.`,
  };
  return (
    <Choice<Answer>
      short
      label={`${own ? 'You' : 'They'} may have ${secretCount(count)} that still ${count === 1 ? 'works' : 'work'}`}
      value={value}
      onChange={onChange}
      options={[
        { value: 'revoke', label: count === 1 ? 'Revoke' : 'Revoke all' },
        { value: 'keep', label: count === 1 ? 'Keep' : 'Keep all' },
        ...(single && count > 1 ? [{ value: 'some' as const, label: 'Choose' }] : []),
      ]}
      help={help[value]}
    />
  );
}

interface ListProps {
  secrets: readonly Secret[];
  /** Null where the secrets are only listed. */
  ticked: readonly string[] | null;
  onChange: (ticked: string[]) => void;
}

function SecretList({ secrets, ticked, onChange }: ListProps): ReactElement {
  const now = useNow(10_000);
  const title = (secret: Secret): ReactNode => (
    <>
      {KINDS[secret.kind]} <span className="mono break">{secret.name}</span>
    </>
  );
  const facts = (secret: Secret): string =>
    `${secret.kind === 'token' ? 'Service account' : 'Account'} ${secret.parent_name}, ${secret.derived ? 'made with a token' : 'shown'} ${fromNow(secret.shown_at, now)}, ${secret.last_used_at ? `last used ${fromNow(secret.last_used_at, now)}` : 'no use seen'}`;
  if (!ticked)
    return (
      <div className="plain-set">
        {secrets.slice(0, MOST_LISTED).map((secret) => (
          <div key={secret.id} className="small">
            {title(secret)}
            <div className="tiny ink3">{facts(secret)}</div>
          </div>
        ))}
        {secrets.length > MOST_LISTED ? (
          <div className="small ink2">and {secrets.length - MOST_LISTED} more</div>
        ) : null}
      </div>
    );
  return (
    <fieldset className="plain-set" aria-label="Secrets to revoke">
      {secrets.map((secret) => (
        <CheckField
          key={secret.id}
          checked={ticked.includes(secret.id)}
          onChange={(on) => onChange(on ? [...ticked, secret.id] : ticked.filter((other) => other !== secret.id))}
          text={title(secret)}
          help={facts(secret)}
        />
      ))}
    </fieldset>
  );
}

interface SecretsChoice {
  /** The list and the question. */
  fields: ReactElement;
  /** Why the removal cannot go on yet. */
  blocked: string | null;
  /** Runs a removal with the choice, and returns a sentence about the secrets, or the empty text. */
  settle: (remove: (stated: Stated) => Promise<unknown>) => Promise<string>;
}

/** Asks what a removal does with the secrets that the person was shown. Neither answer is a default. */
export function useSecretsChoice(secrets: UseQueryResult<Secret[]>, own: boolean, none?: ReactNode): SecretsChoice {
  const [answer, setAnswer] = useState<Answer>('');
  const [ticked, setTicked] = useState<string[]>([]);
  const all = secrets.data ?? [];

  const settle: SecretsChoice['settle'] = async (remove) => {
    const single = answer === 'some' ? all.filter(({ id }) => ticked.includes(id)) : [];
    // These go first, so that a failure leaves the person in the list.
    for (const secret of single) await revoke(secret);
    try {
      await remove(answer && all.length > 0 ? { secrets: answer === 'revoke' ? 'revoke' : 'keep' } : {});
    } catch (failure) {
      // The person may have made a secret since the list was read.
      void secrets.refetch();
      throw failure;
    }
    const revoked = answer === 'revoke' ? all.length : single.length;
    return revoked ? ` ${secretCount(revoked)} revoked.` : '';
  };

  return {
    settle,
    blocked: all.length > 0 && !answer ? UNDECIDED : null,
    fields: (
      <Listing query={secrets} what="the secrets" rows={2} empty={<>{none}</>}>
        {(listed) => (
          <>
            <SecretsQuestion count={listed.length} own={own} single value={answer} onChange={setAnswer} />
            <SecretList secrets={listed} ticked={answer === 'some' ? ticked : null} onChange={setTicked} />
          </>
        )}
      </Listing>
    ),
  };
}
