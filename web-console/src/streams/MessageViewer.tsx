import { IconChevronDown, IconChevronUp, IconDownload } from '@tabler/icons-react';
import { useRouter } from '@tanstack/react-router';
import { useMemo, useState } from 'react';
import { messageQuery } from '../api/queries';
import type { LiveMessage } from '../messages/api';
import { bytes, clock, count, exactTime } from '../lib/format';
import { layOutJson } from '../lib/json-layout';
import { bestView, bitDump, hexDump, payloadBytes, payloadJson, payloadText, type PayloadView } from '../lib/payload';
import { usePrefs } from '../lib/prefs';
import { saveFile } from '../lib/save-file';
import { SchemaLink } from '../schemas/SchemaLink';
import { Button } from '../ui/Button';
import { CopyButton } from '../ui/Copy';
import { Views } from '../ui/Field';
import { SubjectChip } from '../ui/SubjectChip';
import { asApiError } from '../api/error';
import { useQuery } from '../api/use-query';
import { PayloadCode } from '../ui/PayloadCode';

function saveAs(name: string, data: Uint8Array): void {
  saveFile(name, new Blob([data as BlobPart], { type: 'application/octet-stream' }));
}

/** The whole payload of a message that a list has cut; `partial` says why it is not there. */
export function useWholeMessage(account: string, stream: string | null, message: LiveMessage) {
  const stored = stream !== null && message.seq !== null;
  const whole = useQuery({ ...messageQuery(account, stream ?? '', message.seq ?? ''), enabled: stored && Boolean(message.payload.truncated || message.decoded?.truncated) });
  const payload = (message.payload.truncated && whole.data?.payload) || message.payload;
  const why = whole.error ? `The whole payload could not be read: ${asApiError(whole.error).message}` : 'The whole payload is being read.';
  return { payload, whole, partial: !payload.truncated ? null : stored ? why : 'A tail of a subject has only the start of a long payload.' };
}

function shownAs(view: PayloadView, payload: LiveMessage['payload']): string {
  if (view === 'Hex') return hexDump(payloadBytes(payload));
  return view === 'Binary' ? bitDump(payloadBytes(payload)) : payloadText(payload);
}

function SchemaFacts({ decoded }: { decoded: NonNullable<LiveMessage['decoded']> }) {
  return (
    <>
      <dt>Schema</dt>
      <dd>
        <SchemaLink name={decoded.schema} version={decoded.version} />, id {decoded.schema_id}
        {decoded.message_type ? `, message ${decoded.message_type}` : null}
      </dd>
      {decoded.error ? (
        <>
          <dt>Not decoded</dt>
          <dd>{decoded.error}</dd>
        </>
      ) : null}
    </>
  );
}

interface Props {
  account: string;
  /** Null for a message that no stream gave. */
  stream: string | null;
  message: LiveMessage;
  /** For a message that is in no list. */
  title?: string;
  onNewer?: (() => void) | null;
  onOlder?: (() => void) | null;
  /** Buttons after Copy and Download. */
  actions?: React.ReactNode;
  /** Terms and values before the subject. */
  facts?: React.ReactNode;
}

/** One message: where it stands, its headers, its payload in the form that shows most of it. */
export function MessageViewer({ account, stream, message, title, onNewer, onOlder, actions, facts }: Props) {
  const { zone } = usePrefs();
  const router = useRouter();
  const [asked, setAsked] = useState<PayloadView | 'Decoded' | null>(null);
  const { payload, whole, partial } = useWholeMessage(account, stream, message);
  const { seq } = message;
  const json = useMemo(() => payloadJson(payload), [payload]);
  const decoded = whole.data?.decoded ?? message.decoded;
  const decodedJson = useMemo(() => (decoded?.json ? (layOutJson(decoded.json) ?? decoded.json) : null), [decoded]);
  const views = (['Decoded', 'JSON', 'Text', 'Hex', 'Binary'] as const).filter((one) => (one === 'Decoded' ? decodedJson !== null : one !== 'JSON' || json !== null));
  const view = asked && views.includes(asked) ? asked : views.includes('Decoded') ? 'Decoded' : bestView(payload, json);
  const text = useMemo(() => (view === 'Decoded' ? decodedJson : view === 'JSON' ? json : shownAs(view, payload)) ?? '', [view, decodedJson, json, payload]);
  const address = (name: string, sequence: string) =>
    window.location.origin + router.buildLocation({ to: '/accounts/$account/streams/$stream', params: { account, stream: name }, search: { message: sequence } }).href;
  const headers = Object.entries(message.headers);

  return (
    <div className="viewer-inner" aria-label={title ?? `Message ${seq ?? message.subject}`} role="region">
      <div className="viewer-bar">
        <b className="mono">{title ?? (seq === null ? clock(message.time, zone) : count(seq))}</b>
{title ? null : (<>
        <Button look="ghost" size="compact" square aria-label="Newer message" blocked={onNewer ? null : 'This is the newest shown.'} onClick={() => onNewer?.()}>
          <IconChevronUp size={15} stroke={1.6} aria-hidden="true" />
        </Button>
        <Button look="ghost" size="compact" square aria-label="Older message" blocked={onOlder ? null : 'This is the oldest shown.'} onClick={() => onOlder?.()}>
          <IconChevronDown size={15} stroke={1.6} aria-hidden="true" />
        </Button>
</>)}
        <span className="line to-end wrap">
          <CopyButton text={payload.data} what="payload" blocked={partial}>
            {payload.encoding === 'utf8' ? 'Copy' : 'Copy as base64'}
          </CopyButton>
          <Button size="compact" square aria-label="Download payload" blocked={partial} onClick={() => saveAs(seq === null ? message.subject : `${stream}-${seq}`, payloadBytes(payload))}>
            <IconDownload size={15} stroke={1.6} aria-hidden="true" />
          </Button>
          {actions}
        </span>
      </div>
      <div className="viewer-body stack">
        <dl className="pairs">
          {facts}
          <dt>Subject</dt>
          <dd>
            <SubjectChip subject={message.subject} />
          </dd>
          <dt>{seq === null ? 'Received' : 'Stored'}</dt>
          <dd>{exactTime(message.time, zone)}</dd>
          <dt>Size</dt>
          <dd>
            {bytes(message.size)}, {headers.length === 0 ? 'no headers' : `${headers.length} ${headers.length === 1 ? 'header' : 'headers'}`}
          </dd>
          {decoded ? <SchemaFacts decoded={decoded} /> : null}
        </dl>
        {headers.length ? (
          <div>
            <div className="label" style={{ marginBottom: 4 }}>
              Headers
            </div>
            <dl className="pairs mono">
              {headers.map(([name, values]) => (
                <div key={name} style={{ display: 'contents' }}>
                  <dt>{name}</dt>
                  <dd>{values.join(', ')}</dd>
                </div>
              ))}
            </dl>
          </div>
        ) : null}
        <div className="line wrap">
          <Views
            label="Payload as"
            value={view}
            onChange={setAsked}
            options={views.map((value) => ({ value, label: value }))}
          />
          {view !== 'Decoded' ? null : decoded?.truncated ? (
            <span className="tiny ink3">Only the start of the decoded payload is shown.</span>
          ) : (
            <CopyButton text={text} what="decoded payload">
              Copy JSON
            </CopyButton>
          )}
          {stream !== null && seq !== null ? (
            <span className="to-end">
              <CopyButton text={() => address(stream, seq)} what="link to this message">
                Copy link
              </CopyButton>
            </span>
          ) : null}
          {partial ? (
            <span className="tiny ink3">
              Cut after {bytes(payloadBytes(payload).length)}. {partial}
            </span>
          ) : null}
          {(partial || decoded?.truncated) && whole.error ? (
            <Button size="compact" onClick={() => void whole.refetch()}>
              Try again
            </Button>
          ) : null}
        </div>
        <PayloadCode key={seq ?? message.time} text={text} json={view === 'JSON' || view === 'Decoded'} label={`Payload as ${view}`} />
      </div>
    </div>
  );
}
