import { useQueryClient } from '@tanstack/react-query';
import { useMemo, useState } from 'react';
import type { LiveMessage } from './api';
import { messageQuery } from '../api/queries';
import { bytes, clock, count, dateTime, type Zone } from '../lib/format';
import { preview } from '../lib/payload';
import { usePrefs } from '../lib/prefs';
import { type Column, DataTable } from '../ui/DataTable';
import { SubjectChip } from '../ui/SubjectChip';
import { useTableKeys } from '../ui/use-table-keys';
import { MessageViewer } from '../streams/MessageViewer';

/** In a stream, `id` is the sequence. */
export interface MessageRow {
  id: string;
  value: LiveMessage;
}

interface Props {
  account: string;
  /** Null for the messages of a subject. */
  stream: string | null;
  rows: readonly MessageRow[];
  newestFirst: boolean;
  /** Without a choice the viewer shows the first row. */
  chosen: string | undefined;
  onChoose: (id: string) => void;
  /** Stands in the viewer for a chosen message that is not among the rows. */
  unlisted?: (viewer: (message: LiveMessage) => React.ReactNode) => React.ReactNode;
  actions: (message: LiveMessage) => React.ReactNode;
  searchRef?: React.RefObject<HTMLInputElement | null>;
}

const idOf = (row: MessageRow) => row.id;
const startOf = ({ decoded, payload }: LiveMessage) => decoded?.json?.slice(0, 120) ?? preview(payload);

function columnsOf(stored: boolean, zone: Zone, show: (row: MessageRow) => void): Column<MessageRow>[] {
  const time: Column<MessageRow> = {
    id: 'time',
    header: zone === 'utc' ? 'Time, UTC' : 'Time',
    className: 'from-desk',
    cellClassName: 'ink2 nowrap',
    cell: ({ value }) => <span title={dateTime(value.time, zone)}>{clock(value.time, zone)}</span>,
  };
  return [
    {
      id: 'first',
      header: stored ? 'Sequence' : time.header,
      cellClassName: 'mono nowrap',
      cell: (row) => {
        const { seq, time: at, size } = row.value;
        const name = seq === null ? clock(at, zone) : count(seq);
        return (
          <>
            <button type="button" className="row-button" aria-label={`Show message ${name}`} onClick={() => show(row)}>
              {name}
            </button>
            <div className="only-phone ink3 tiny">{stored ? `${clock(at, zone)}, ${bytes(size)}` : bytes(size)}</div>
          </>
        );
      },
    },
    ...(stored ? [time] : []),
    {
      id: 'subject',
      header: 'Subject',
      cell: ({ value }) => (
        <div data-payload={startOf(value)}>
          <SubjectChip subject={value.subject} short />
        </div>
      ),
    },
    {
      id: 'size',
      header: 'Size',
      className: 'num from-desk',
      cellClassName: 'ink2 nowrap',
      cell: (row) => bytes(row.value.size),
    },
    {
      id: 'payload',
      header: 'Payload',
      className: 'from-desk from-wide',
      cellClassName: 'mono ink3 payload-cell',
      cell: ({ value }) => <div className="cut">{startOf(value)}</div>,
    },
  ];
}

/** A list of messages with the chosen one beside it. */
export function MessageSplit(props: Props) {
  const { account, stream, rows, newestFirst, chosen, onChoose, unlisted, actions, searchRef } = props;
  const { zone } = usePrefs();
  const client = useQueryClient();
  const [pane, setPane] = useState<HTMLDivElement | null>(null);
  // The chosen message stays in the viewer after it has left the list, or the stream.
  const [held, setHeld] = useState<MessageRow | null>(null);
  const listed = rows.find((row) => row.id === chosen);
  if (listed && held?.id !== listed.id) setHeld(listed);
  const shown = chosen === undefined ? rows[0] : (listed ?? (held?.id === chosen ? held : undefined));

  const select = (row: MessageRow) => {
    setHeld(row);
    onChoose(row.id);
  };
  // On a narrow window the viewer stands below the list.
  const show = (row: MessageRow) => {
    select(row);
    if (window.matchMedia('(max-width: 860px)').matches) pane?.scrollIntoView({ block: 'start' });
  };
  // Whoever works in the viewer is reading that message, so a newer one must not replace it.
  const keepShown = () => (chosen === undefined && shown ? select(shown) : undefined);
  const oldestFirst = useMemo(() => (newestFirst ? [...rows].reverse() : [...rows]), [rows, newestFirst]);
  const at = BigInt(shown?.id ?? chosen ?? 0);
  const newer = oldestFirst.find((row) => BigInt(row.id) > at);
  const older = oldestFirst.filter((row) => BigInt(row.id) < at).pop();
  const copy = async ({ value }: MessageRow) => {
    if (!value.payload.truncated) return value.payload.data;
    if (!stream || !value.seq) throw new Error('The tail has only the start of this payload.');
    return (await client.fetchQuery(messageQuery(account, stream, value.seq))).payload.data;
  };
  const active = useTableKeys({ rows, id: idOf, onOpen: select, onMove: select, copy, filter: searchRef });
  const viewer = (message: LiveMessage) => (
    <MessageViewer
      account={account}
      stream={stream}
      message={message}
      onNewer={newer ? () => select(newer) : null}
      onOlder={older ? () => select(older) : null}
      actions={actions(message)}
    />
  );

  return (
    <div className="split messages-split">
      <div className="scroll-x">
        <DataTable
          caption={`Messages, ${newestFirst ? 'newest' : 'oldest'} first`}
          columns={columnsOf(stream !== null, zone, show)}
          rows={rows}
          rowId={idOf}
          onOpen={show}
          picked={shown?.id}
          active={active}
        />
      </div>
      <div className="viewer" ref={setPane} onPointerDown={keepShown} onFocus={keepShown} onScrollCapture={keepShown}>
        {shown ? viewer(shown.value) : unlisted?.(viewer)}
      </div>
    </div>
  );
}
