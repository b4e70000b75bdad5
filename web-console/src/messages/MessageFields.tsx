import { useRef, useState } from 'react';
import { bytes } from '../lib/format';
import { type Draft, inNotation, MAX_PAYLOAD_BYTES, readHeaders, readPayload } from './draft';
import { toBase64 } from '../lib/payload';
import { literalProblem } from '../lib/subject';
import { problemOf, valueOf } from '../lib/typed/reading';
import { Button } from '../ui/Button';
import { Views } from '../ui/Field';
import { LinesField, PlainField } from '../ui/FormFields';
import './messages.css';

const NOTATIONS = (['Text', 'Hex', 'Base64'] as const).map((value) => ({ value, label: value }));

interface Props {
  draft: Draft;
  onChange: (draft: Draft) => void;
  headersHelp?: string | undefined;
}

export function MessageFields({ draft, onChange, headersHelp }: Props) {
  const picker = useRef<HTMLInputElement>(null);
  const [refusal, setRefusal] = useState<string | null>(null);
  const payload = readPayload(draft);
  const change = (next: Draft | null, otherwise: string) => {
    setRefusal(next ? null : otherwise);
    if (next) onChange(next);
  };
  const load = async (file: File) => {
    const data = file.size > MAX_PAYLOAD_BYTES ? null : new Uint8Array(await file.arrayBuffer());
    change(
      data && { ...draft, notation: 'Base64', payload: toBase64(data) },
      `${file.name} has ${bytes(file.size)}; a payload has at most ${bytes(MAX_PAYLOAD_BYTES)} here.`,
    );
  };
  return (
    <div className="stack message-fields" style={{ gap: 12 }}>
      <PlainField
        label="Subject"
        mono
        subject
        value={draft.subject}
        placeholder="orders.eu.new"
        error={draft.subject ? literalProblem(draft.subject) : null}
        onChange={(subject) => onChange({ ...draft, subject })}
      />
      <LinesField
        label="Headers"
        rows={1}
        value={draft.headers}
        placeholder="Name: value"
        help={headersHelp}
        error={problemOf(readHeaders(draft.headers))}
        onChange={(headers) => onChange({ ...draft, headers })}
      />
      <LinesField
        label="Payload"
        required
        rows={4}
        value={draft.payload}
        error={problemOf(payload) ?? refusal}
        onChange={(text) => change({ ...draft, payload: text }, '')}
      />
      <div className="line wrap">
        <Views
          label="Encoding"
          value={draft.notation}
          options={NOTATIONS}
          onChange={(notation) => change(inNotation(draft, notation), 'These bytes are not text.')}
        />
        <Button size="compact" onClick={() => picker.current?.click()}>
          Load a file
        </Button>
        <input
          ref={picker}
          type="file"
          hidden
          onChange={({ target }) => {
            if (target.files?.[0]) void load(target.files[0]);
            target.value = '';
          }}
        />
        <span className="to-end tiny ink3">{bytes(valueOf(payload)?.length ?? 0)}</span>
      </div>
    </div>
  );
}
