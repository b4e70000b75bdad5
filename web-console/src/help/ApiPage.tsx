import { Link, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../api/client';
import { asApiError } from '../api/error';
import { useQuery } from '../api/use-query';
import { plural } from '../lib/format';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Loading } from '../ui/states';
import { ApiOperation } from './ApiOperation';
import { HelpFrame, HelpSearch } from './HelpFrame';
import { Markdown } from './Markdown';
import { type ApiDocument, operationsOf } from './openapi';

const TITLES: Record<string, string> = {
  kv: 'KV buckets',
  'edge-sites': 'Edge sites',
  mqtt: 'MQTT',
  signup: 'Sign-up',
  organizations: 'Organisations',
};
const topicTitle = (tag: string) => TITLES[tag] ?? tag.charAt(0).toUpperCase() + tag.slice(1);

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
  const chosen = words.length === 0 ? topic : undefined;
  const shown = all.filter(({ tags, summary, method, path }) =>
    chosen ? tags.includes(chosen) : words.every((word) => `${summary} ${method} ${path}`.toLowerCase().includes(word)),
  );
  const contents = [...new Set(all.flatMap(({ tags }) => tags))].sort().map((tag) => (
    <li key={tag}>
      <Link to="/help/api" search={{ topic: tag }} onClick={() => setQuery('')}>
        {topicTitle(tag)}
      </Link>
    </li>
  ));
  return (
    <HelpFrame tab="API reference" contents={contents}>
      <HelpSearch label="Search the API" value={query} onChange={setQuery} />
      <div className="stack">
        <h1>API reference{chosen ? `: ${topicTitle(chosen)}` : ''}</h1>
        {words.length === 0 ? (
          <Markdown text={(chosen ? data.tags.find(({ name }) => name === chosen) : data.info)?.description} />
        ) : null}
        <p>
          <Link to="/help/$" params={{ _splat: 'guide/rest-and-terraform' }}>
            REST and Terraform
          </Link>{' '}
          shows how to get a token and make a first call. Client generators take the{' '}
          <a href="/v1/openapi.json">OpenAPI document</a>.
        </p>
        <p className="label" role="status">
          {plural(shown.length, 'operation')}
        </p>
        <ul>
          {shown.map((operation) => (
            <ApiOperation key={operation.operationId} document={data} operation={operation} />
          ))}
        </ul>
      </div>
    </HelpFrame>
  );
}
