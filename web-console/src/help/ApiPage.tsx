import { Link, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import { useQuery } from '../api/use-query';
import { plural } from '../lib/format';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Loading } from '../ui/states';
import { API_TASKS, TOPIC_TITLES } from './api-tasks';
import { ApiOperation } from './ApiOperation';
import { ContentsGroup, HelpFrame, HelpSearch } from './HelpFrame';
import { Markdown } from './Markdown';
import { type ApiDocument, type Operation, operationsOf } from './openapi';

const INTRODUCTION = `Create a token under **Organisation > Service accounts** and set \`PENSTOCK_TOKEN\` to it. The examples' other
variables are ids or names: \`ACCOUNT\` and \`ORG\` are in the console's addresses. Replace ids and addresses in a body with your own.`;

function Operations({ document, operations }: { document: ApiDocument; operations: Operation[] }) {
  return (
    <ul>
      {operations.map((operation) => (
        <ApiOperation key={operation.operationId} document={document} operation={operation} />
      ))}
    </ul>
  );
}

function Tasks({ document, operations }: { document: ApiDocument; operations: Operation[] }) {
  return (
    <>
      {API_TASKS.map(({ title, topics, common }) => (
        <section key={title} className="api-task">
          <h2 className="h2">{title}</h2>
          <Operations
            document={document}
            operations={common.flatMap((id) => operations.filter(({ operationId }) => operationId === id))}
          />
          <p className="foot-links">
            <span className="ink3">All operations:</span>
            {Object.entries(topics).map(([topic, text]) => (
              <Link key={topic} to="/help/api" search={{ topic }}>
                {text}
              </Link>
            ))}
          </p>
        </section>
      ))}
      <section className="api-task">
        <h2 className="h2">Conventions</h2>
        <Markdown text={document.info.description} />
      </section>
    </>
  );
}

/** The API reference, made from the document that this control plane serves. */
export function ApiPage() {
  const { topic } = useSearch({ from: '/help/api' });
  const [query, setQuery] = useState('');
  const { data, error, refetch } = useQuery({
    queryKey: ['openapi'],
    queryFn: async () => (await api.GET('/v1/openapi.json')).data as unknown as ApiDocument,
    staleTime: Infinity,
  });
  if (!data) {
    return (
      <HelpFrame tab="API reference">
        {error ? (
          <ErrorPanel
            page
            what="The API reference could not be read"
            error={asApiError(error)}
            onRetry={() => void refetch()}
          />
        ) : (
          <Loading what="the API reference" />
        )}
      </HelpFrame>
    );
  }
  const all = operationsOf(data);
  const words = query.toLowerCase().split(/\s+/).filter(Boolean);
  const chosen = words.length === 0 && topic && TOPIC_TITLES.has(topic) ? topic : undefined;
  const rank = ({ operationId }: Operation) => (API_TASKS.some(({ common }) => common.includes(operationId)) ? 0 : 1);
  const shown = all
    .filter(({ tags, summary, method, path }) =>
      chosen
        ? tags.includes(chosen)
        : words.every((word) => `${summary} ${method} ${path}`.toLowerCase().includes(word)),
    )
    .sort((a, b) => rank(a) - rank(b));
  const contents = API_TASKS.map(({ title, topics }) => (
    <ContentsGroup key={title} title={title} open>
      {Object.entries(topics).map(([tag, text]) => (
        <li key={tag}>
          <Link to="/help/api" search={{ topic: tag }} onClick={() => setQuery('')}>
            {text}
          </Link>
        </li>
      ))}
    </ContentsGroup>
  ));
  return (
    <HelpFrame tab="API reference" contents={contents}>
      <HelpSearch label="Search the API" value={query} onChange={setQuery} />
      <div className="stack">
        <h1>API reference{chosen ? `: ${TOPIC_TITLES.get(chosen)}` : ''}</h1>
        {words.length === 0 ? (
          <Markdown text={chosen ? data.tags.find(({ name }) => name === chosen)?.description : INTRODUCTION} />
        ) : null}
        <p>
          <Link to="/help/$" params={{ _splat: 'guide/rest-and-terraform' }}>
            REST and Terraform
          </Link>{' '}
          explains errors, paging and safe retries. Client generators take the{' '}
          <a href="/v1/openapi.json">OpenAPI document</a>.
        </p>
        {chosen || words.length > 0 ? (
          <>
            <p className="label" role="status">
              {plural(shown.length, 'operation')}
            </p>
            <Operations document={data} operations={shown} />
          </>
        ) : (
          <Tasks document={data} operations={all} />
        )}
      </div>
    </HelpFrame>
  );
}
