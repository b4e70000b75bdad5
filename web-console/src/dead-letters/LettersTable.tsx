import { Checkbox, Table } from '@mantine/core';
import type { DeadLetter } from '../api/types';
import { letterId, reasonWords } from './dead-letters';
import { count, plural } from '../lib/format';
import { Ago } from '../ui/Ago';
import { SubjectChip } from '../ui/SubjectChip';
import { useTableKeys } from '../ui/use-table-keys';

interface Props {
  letters: readonly DeadLetter[];
  shown: DeadLetter | undefined;
  /** They stay selected when newer ones push them off the list. */
  ticked: readonly DeadLetter[];
  onTick: (letters: readonly DeadLetter[]) => void;
  onShow: (letter: DeadLetter) => void;
}

export function LettersTable({ letters, shown, ticked, onTick, onShow }: Props) {
  const active = useTableKeys({ rows: letters, id: letterId, onOpen: onShow, onMove: onShow });
  const ids = new Set(ticked.map(letterId));
  const all = letters.length > 0 && letters.every((letter) => ids.has(letterId(letter)));
  return (
    <Table className="pick" aria-label="Dead letters">
      <Table.Thead>
        <Table.Tr>
          <Table.Th w={32}>
            <span className="vh">Selected</span>
            <Checkbox
              aria-label="Select all shown"
              checked={all}
              indeterminate={!all && ids.size > 0}
              onChange={() => onTick(ids.size ? [] : letters)}
            />
          </Table.Th>
          <Table.Th>Message</Table.Th>
          <Table.Th>Reason</Table.Th>
          <Table.Th className="num from-desk">Attempts</Table.Th>
          <Table.Th className="num from-desk">Failed</Table.Th>
        </Table.Tr>
      </Table.Thead>
      <Table.Tbody>
        {letters.map((letter) => {
          const id = letterId(letter);
          const name = `dead letter ${count(letter.seq)} in ${letter.dead_letter_stream}`;
          return (
            <Table.Tr
              key={id}
              id={`row-${id}`}
              className={`${letter === shown ? 'picked' : ''} ${active === id ? 'at-keys' : ''}`}
              onClick={() => onShow(letter)}
            >
              <Table.Td onClick={(event) => event.stopPropagation()}>
                <Checkbox
                  aria-label={`Select ${name}`}
                  checked={ids.has(id)}
                  onChange={() =>
                    onTick(ids.has(id) ? ticked.filter((other) => letterId(other) !== id) : [...ticked, letter])
                  }
                />
              </Table.Td>
              <Table.Td>
                <div className="two-lines">
                  <button type="button" className="row-button" aria-pressed={letter === shown}>
                    <SubjectChip subject={letter.subject} short />
                    <span className="vh">, {name}</span>
                  </button>
                  <span className="tiny ink3 break">
                    {letter.stream} / {letter.consumer}
                  </span>
                </div>
              </Table.Td>
              <Table.Td className="reason-cell">
                <div>{reasonWords(letter.reason)}</div>
                {letter.detail ? <div className="tiny ink3 cut">{letter.detail}</div> : null}
                <div className="only-phone tiny ink3">{plural(letter.deliveries, 'attempt')}</div>
              </Table.Td>
              <Table.Td className="num from-desk">{count(letter.deliveries)}</Table.Td>
              <Table.Td className="num ink3 from-desk">
                <Ago time={letter.time} />
              </Table.Td>
            </Table.Tr>
          );
        })}
      </Table.Tbody>
    </Table>
  );
}
