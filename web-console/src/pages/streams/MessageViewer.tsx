import { IconChevronDown, IconChevronUp, IconDownload } from '@tabler/icons-react';
import { useMemo, useState } from 'react';
import { messageQuery } from '../../api/queries';
import type { Message } from '../../api/types';
import { bytes, count, exactTime } from '../../lib/format';
import { bestView, hexDump, payloadBytes, payloadJson, payloadText, type PayloadView } from '../../lib/payload';
import { usePrefs } from '../../lib/prefs';
import { saveFile } from '../../lib/save-file';
import { Button } from '../../ui/Button';
import { CopyButton } from '../../ui/Copy';
import { Views } from '../../ui/Field';
import { SubjectChip } from '../../ui/SubjectChip';
import { asApiError } from '../../api/error';
import { useQuery } from '../../api/use-query';
import { PayloadCode } from '../../ui/PayloadCode';

function saveAs(name: string, data: Uint8Array): void {
  saveFile(name, new Blob([data as BlobPart], { type: 'application/octet-stream' }));
}

interface Props {
  account: string;
  stream: string;
  message: Message;
  onNewer: (() => void) | null;
  onOlder: (() => void) | null;
  /** Buttons after Copy and Download. */
  actions: React.ReactNode;
  /** Terms and values before the subject. */
  facts?: React.ReactNode;
}

/** One message: where it stands, its headers, its payload in the form that shows most of it. */
export function MessageViewer({ account, stream, message, onNewer, onOlder, actions, facts }: Props) {
  const { zone } = usePrefs();
  const [asked, setAsked] = useState<PayloadView | null>(null);
  const whole = useQuery({ ...messageQuery(account, stream, message.seq), enabled: message.payload.truncated });
  const payload = (message.payload.truncated && whole.data?.payload) || message.payload;
  const json = useMemo(() => payloadJson(payload), [payload]);
  const view = asked && (asked !== 'JSON' || json !== null) ? asked : bestView(payload, json);
  const text = useMemo(() => (view === 'JSON' ? (json ?? '') : view === 'Text' ? payloadText(payload) : hexDump(payloadBytes(payload))), [view, json, payload]);
  const partial = !payload.truncated ? null : whole.error ? `The whole payload could not be read: ${asApiError(whole.error).message}` : 'The whole payload is being read.';
  const headers = Object.entries(message.headers);

  return (
    <div className="viewer-inner" aria-label={`Message ${message.seq}`} role="region">
      <div className="viewer-bar">
        <b className="mono">{count(message.seq)}</b>
        <Button look="ghost" size="compact" square aria-label="Newer message" blocked={onNewer ? null : 'This is the newest shown.'} onClick={() => onNewer?.()}>
          <IconChevronUp size={15} stroke={1.6} aria-hidden="true" />
        </Button>
        <Button look="ghost" size="compact" square aria-label="Older message" blocked={onOlder ? null : 'This is the oldest shown.'} onClick={() => onOlder?.()}>
          <IconChevronDown size={15} stroke={1.6} aria-hidden="true" />
        </Button>
        <span className="line to-end wrap">
          <CopyButton text={payload.data} what="payload" blocked={partial}>
            {payload.encoding === 'utf8' ? 'Copy' : 'Copy as base64'}
          </CopyButton>
          <Button size="compact" square aria-label="Download payload" blocked={partial} onClick={() => saveAs(`${stream}-${message.seq}`, payloadBytes(payload))}>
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
          <dt>Stored</dt>
          <dd>{exactTime(message.time, zone)}</dd>
          <dt>Size</dt>
          <dd>
            {bytes(message.size)}, {headers.length === 0 ? 'no headers' : `${headers.length} ${headers.length === 1 ? 'header' : 'headers'}`}
          </dd>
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
            options={[...(json === null ? [] : [{ value: 'JSON' as const, label: 'JSON' }]), { value: 'Text', label: 'Text' }, { value: 'Hex', label: 'Hex' }]}
          />
          {partial ? (
            <span className="tiny ink3">
              Cut after {bytes(payloadBytes(payload).length)}. {partial}
            </span>
          ) : null}
          {partial && whole.error ? (
            <Button size="compact" onClick={() => void whole.refetch()}>
              Try again
            </Button>
          ) : null}
        </div>
        <PayloadCode key={message.seq} text={text} json={view === 'JSON'} label={`Payload as ${view}`} />
      </div>
    </div>
  );
}
