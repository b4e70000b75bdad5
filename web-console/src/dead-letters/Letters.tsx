import { useRef, useState } from 'react';
import { useDeadLetters } from './api';
import type { DeadLetter, DeadLetterConsumer, DiscardRequest } from '../api/types';
import { useDenied } from '../frame/permissions';
import {
  consumerId,
  consumersIn,
  type DeadLetterFilter,
  discardAllRequests,
  discardRequests,
  isRunning,
  letterId,
  MOST_SELECTED,
  reasonWords,
  redriveProblem,
  type RedriveTarget,
  redriveTargets,
} from './dead-letters';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { SelectField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Empty } from '../ui/states';
import { DiscardDialog } from './DiscardDialog';
import { LettersTable } from './LettersTable';
import { LetterViewer } from './LetterViewer';
import { RedriveDialog } from './RedriveDialog';

interface Props {
  account: string;
  filter: DeadLetterFilter;
  consumers: readonly DeadLetterConsumer[];
  onFilter: (filter: DeadLetterFilter) => void;
}

type Asked = { redrive: RedriveTarget[]; subject?: string } | { discard: DiscardRequest[]; name: string };

/** The list of dead letters, the one that is looked at, and the actions on one, on the selected ones or on all. */
export function Letters({ account, filter, consumers, onFilter }: Props) {
  const pages = useDeadLetters(account, filter);
  const letters = pages.data ?? [];
  const [ticked, setTicked] = useState<readonly DeadLetter[]>([]);
  const [chosen, setChosen] = useState<string | null>(null);
  const [asked, setAsked] = useState<Asked | null>(null);
  const viewer = useRef<HTMLDivElement>(null);
  const shown = letters.find((letter) => letterId(letter) === chosen) ?? letters[0];
  const show = (letter: DeadLetter) => {
    setChosen(letterId(letter));
    // On a narrow window the viewer stands below the list.
    if (window.matchMedia('(max-width: 860px)').matches) viewer.current?.scrollIntoView({ block: 'start' });
  };
  const keepShown = () => setChosen(shown ? letterId(shown) : null);
  const neighbour = (step: number) => {
    const found = shown && letters[letters.indexOf(shown) + step];
    return found ? () => setChosen(letterId(found)) : null;
  };
  const dialog = { account, onClose: () => setAsked(null), onDone: () => setTicked([]) };
  return (
    <>
      <div className="toolbar with-fields">
        <Filters filter={filter} consumers={consumers} letters={letters} onFilter={onFilter} />
        <span className="line wrap to-end">
          {ticked.length ? (
            <SomeActions
              letters={ticked}
              consumers={consumers}
              what={` ${count(ticked.length)} selected`}
              onAsk={setAsked}
            />
          ) : (
            <AllActions filter={filter} letters={letters} consumers={consumers} onAsk={setAsked} />
          )}
        </span>
      </div>
      <Listing
        query={pages}
        what="dead letters"
        columns={['Subject', 'Reason', 'Attempts']}
        isEmpty={(rows) => rows.length === 0 && !pages.hasNextPage}
        empty={
          <Empty title={Object.keys(filter).length ? 'No dead letter matches' : 'No dead letters'} drawing={false}>
            <p className="ink2">
              A message shows up here after its last delivery fails, or when a worker terminates it.
            </p>
          </Empty>
        }
      >
        {() => (
          <div className="split">
            <div>
              <LettersTable letters={letters} shown={shown} ticked={ticked} onTick={setTicked} onShow={show} />
              <MoreRows pages={pages} />
            </div>
            <div className="viewer" ref={viewer} onPointerDown={keepShown} onFocus={keepShown}>
              {shown ? (
                <LetterViewer account={account} letter={shown} onNewer={neighbour(-1)} onOlder={neighbour(1)}>
                  <SomeActions letters={[shown]} consumers={consumers} what="" onAsk={setAsked} />
                </LetterViewer>
              ) : null}
            </div>
          </div>
        )}
      </Listing>
      {asked && 'redrive' in asked ? (
        <RedriveDialog {...dialog} targets={asked.redrive} original={asked.subject} />
      ) : null}
      {asked && 'discard' in asked ? <DiscardDialog {...dialog} requests={asked.discard} name={asked.name} /> : null}
    </>
  );
}

function Filters({
  filter,
  consumers,
  letters,
  onFilter,
}: Omit<Props, 'account'> & { letters: readonly DeadLetter[] }) {
  const { stream, consumer, reason } = filter;
  const chosen = stream && consumer ? { stream, consumer } : null;
  // Dead letters outlive their consumer.
  const known = new Map([...consumers, ...letters, ...(chosen ? [chosen] : [])].map((of) => [consumerId(of), of]));
  return (
    <>
      <SelectField
        label="Consumer"
        value={chosen ? consumerId(chosen) : ''}
        onChange={(id) => {
          const next = known.get(id);
          onFilter({
            ...(next ? { stream: next.stream, consumer: next.consumer } : {}),
            ...(reason ? { reason } : {}),
          });
        }}
        options={[
          { value: '', label: 'All' },
          ...[...known].map(([value, of]) => ({ value, label: `${of.stream} / ${of.consumer}` })),
        ]}
      />
      <SelectField
        label="Reason"
        value={reason ?? ''}
        onChange={(next) => onFilter({ ...chosen, ...(next ? { reason: next as 'terminated' } : {}) })}
        options={['', 'max_deliver', 'terminated'].map((value) => ({ value, label: reasonWords(value) || 'Any' }))}
      />
    </>
  );
}

interface ActionProps {
  letters: readonly DeadLetter[];
  consumers: readonly DeadLetterConsumer[];
  onAsk: (asked: Asked) => void;
}

/** The word that confirms a discard: the consumer's name, or that of the stream when there are several consumers. */
function nameOf(letters: readonly DeadLetter[], oneConsumer: boolean): string {
  return (oneConsumer ? letters[0]?.consumer : letters[0]?.dead_letter_stream) ?? '';
}

function SomeActions({ letters, consumers, what, onAsk }: ActionProps & { what: string }) {
  const noRedrive = useDenied('consumers:write');
  const noDiscard = useDenied('streams:write');
  const tooMany = letters.length > MOST_SELECTED ? `Select at most ${count(MOST_SELECTED)}.` : null;
  const size = what ? 'normal' : 'compact';
  const targets = redriveTargets(letters);
  const subject = letters.length === 1 ? letters[0]?.subject : undefined;
  return (
    <>
      <Button
        size={size}
        look="primary"
        blocked={noRedrive ?? tooMany ?? redriveProblem(letters, consumers)}
        onClick={() => onAsk({ redrive: targets, subject })}
      >
        Redrive{what}
      </Button>
      <Button
        size={size}
        look="danger"
        blocked={noDiscard ?? tooMany}
        onClick={() => onAsk({ discard: discardRequests(letters), name: nameOf(letters, targets.length === 1) })}
      >
        Discard{what}
      </Button>
    </>
  );
}

function AllActions({ filter, letters, consumers, onAsk }: ActionProps & { filter: DeadLetterFilter }) {
  const noRedrive = useDenied('consumers:write');
  const noDiscard = useDenied('streams:write');
  const none = letters.length === 0 ? 'There are no dead letters.' : null;
  const byReason = filter.reason ? '“All” takes both reasons. Select the messages, or set the reason to Any.' : null;
  const idle = consumersIn(filter, consumers).filter(
    (row) => row.dead_letter_stream !== null && row.messages !== '0' && !isRunning(row.status?.redrive),
  );
  const nobody = idle.length ? null : (redriveProblem(letters, consumers) ?? 'The consumers are being read.');
  return (
    <>
      <Button
        blocked={noRedrive ?? none ?? byReason ?? nobody}
        onClick={() => onAsk({ redrive: idle.map(({ stream, consumer }) => ({ stream, consumer })) })}
      >
        Redrive all
      </Button>
      <Button
        look="danger"
        blocked={noDiscard ?? none ?? byReason}
        onClick={() =>
          onAsk({
            discard: discardAllRequests(filter, consumers, letters),
            name: nameOf(letters, filter.consumer !== undefined),
          })
        }
      >
        Discard all
      </Button>
    </>
  );
}
