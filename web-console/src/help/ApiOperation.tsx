import { type ReactNode, useState } from 'react';
import { Code } from '../ui/Code';
import { CopyButton } from '../ui/Copy';
import { Markdown } from './Markdown';
import {
  accessText,
  type ApiDocument,
  boundsText,
  curlExample,
  objectsOf,
  type Operation,
  type Payload,
  resolved,
  type Schema,
  typeText,
} from './openapi';

/** Renders its content only while open, because schemas can be large or recursive. */
function Fold({ summary, children }: { summary: ReactNode; children: ReactNode }) {
  const [open, setOpen] = useState(false);
  return (
    <details onToggle={(event) => setOpen(event.currentTarget.open)}>
      <summary>{summary}</summary>
      {open ? children : null}
    </details>
  );
}

interface FieldProps {
  document: ApiDocument;
  name: string;
  schema: Schema;
  note?: string;
  description?: string;
}

function ApiField({ document, name, schema, note, description }: FieldProps) {
  const whole = resolved(document, schema);
  return (
    <li>
      <code className="bold">{name}</code>{' '}
      <span className="small ink3">
        {[typeText(document, schema), note, boundsText(whole)].filter(Boolean).join(', ')}
      </span>
      <Markdown text={description ?? whole.description} />
      {objectsOf(document, schema).length > 0 ? (
        <Fold summary={`Fields of ${name}`}>
          <ApiFields document={document} schema={schema} />
        </Fold>
      ) : null}
    </li>
  );
}

function ApiFields({ document, schema }: Pick<FieldProps, 'document' | 'schema'>) {
  return objectsOf(document, schema).map(({ properties = {}, required }, i) => (
    <ul key={i} className="api-fields">
      {i > 0 ? <li className="label">Or</li> : null}
      {Object.entries(properties).map(([name, field]) => (
        <ApiField
          key={name}
          document={document}
          name={name}
          schema={field}
          note={required?.includes(name) ? 'required' : ''}
        />
      ))}
    </ul>
  ));
}

function PayloadField({ document, name, payload }: { document: ApiDocument; name: string; payload: Payload }) {
  const { content = {}, description } = resolved(document, payload);
  const schema = Object.values(content)[0]?.schema ?? { type: 'empty' };
  return (
    <ApiField
      document={document}
      name={name}
      schema={schema}
      note={Object.keys(content).join(' or ')}
      description={description}
    />
  );
}

interface Props {
  document: ApiDocument;
  operation: Operation;
}

function Details({ document, operation }: Props) {
  const curl = curlExample(document, operation, window.location.origin);
  const { parameters, requestBody, responses } = operation;
  return (
    <div className="stack">
      <Markdown text={`${operation.description ?? ''} ${accessText(operation)}`} />
      {curl ? (
        <div className="prose-example">
          <Code text={curl} language="shell" label={`${operation.summary} with curl`} />
          <CopyButton text={curl} what="command" />
        </div>
      ) : null}
      {parameters.length > 0 || requestBody ? <h2 className="h2">Request</h2> : null}
      <ul className="api-fields">
        {parameters.map(({ name, schema = {}, description, required, in: place }) => (
          <ApiField
            key={`${place}/${name}`}
            document={document}
            name={name}
            schema={schema}
            description={description}
            note={`in the ${place}${required ? ', required' : ''}`}
          />
        ))}
        {requestBody ? <PayloadField document={document} name="body" payload={requestBody} /> : null}
      </ul>
      <h2 className="h2">Responses</h2>
      <ul className="api-fields">
        {Object.entries(responses).map(([status, payload]) => (
          <PayloadField
            key={status}
            document={document}
            name={status === 'default' ? 'errors' : status}
            payload={payload}
          />
        ))}
      </ul>
    </div>
  );
}

export function ApiOperation({ document, operation }: Props) {
  const summary = (
    <>
      <span className="bold">{operation.summary}</span>
      <code className="ink2">
        {operation.method} {operation.path}
      </code>
    </>
  );
  return (
    <li className="api-operation" id={operation.operationId}>
      <Fold summary={summary}>
        <Details document={document} operation={operation} />
      </Fold>
    </li>
  );
}
