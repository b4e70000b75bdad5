import { StateMark } from '../ui/StateMark';
import { Note } from '../ui/states';
import type { Connector, ConnectorTest, ConnectorType } from './api';
import { CAUSES, guaranteeWords, STATES } from './words';

export function ConnectorState({ connector }: { connector: Connector }) {
  const { state, word } = STATES[connector.status.state];
  return <StateMark state={state}>{word}</StateMark>;
}

export function Guarantee({ type, guarantee }: { type: ConnectorType; guarantee: string | null | undefined }) {
  return (
    <p>
      {guaranteeWords(type, guarantee)}{' '}
      <a href="/help/guide/connectors" target="_blank" rel="noreferrer">
        Guarantees and their exceptions
      </a>
    </p>
  );
}

/** The result of a connection test, or with `busy` the wait for it. */
export function TestNote({ busy, result }: { busy: boolean; result: ConnectorTest | undefined }) {
  if (busy) return <Note tone="info" role="status" title="Testing the connection" />;
  if (!result) return null;
  return (
    <Note
      tone={result.ok ? 'steady' : 'fault'}
      role={result.ok ? 'status' : 'alert'}
      title={result.ok ? 'The test passed' : CAUSES[result.cause ?? 'internal']}
    >
      <span className="break">{result.message}</span>
    </Note>
  );
}
