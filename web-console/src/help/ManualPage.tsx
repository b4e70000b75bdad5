import { Link, useLocation, useParams } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import { asApiError } from '../api/error';
import { useQuery } from '../api/use-query';
import { plural } from '../lib/format';
import { ErrorPanel } from '../ui/ErrorPanel';
import { Loading } from '../ui/states';
import { contentsOf } from './contents';
import { ContentsGroup, HelpFrame, HelpSearch } from './HelpFrame';
import { type ManualText, readManual, searchManual } from './manual';
import { Markdown } from './Markdown';

async function loadManual() {
  const { texts, images } = await import('./files');
  return { pages: readManual(texts), images };
}

function PageLink({ page, onGo }: { page: Pick<ManualText, 'name' | 'title'>; onGo: () => void }) {
  return (
    <Link to="/help/$" params={{ _splat: page.name }} activeOptions={{ exact: true }} onClick={onGo}>
      {page.title}
    </Link>
  );
}

function Results({ hits, onGo }: { hits: ReturnType<typeof searchManual>; onGo: () => void }) {
  return (
    <div className="stack">
      <h1 aria-live="polite">{plural(hits.length, 'page')} found</h1>
      {hits.map(({ page, line }) => (
        <div key={page.name} className="break">
          <PageLink page={page} onGo={onGo} />
          <p className="small ink2">{line}</p>
        </div>
      ))}
    </div>
  );
}

function Manual({ name }: { name: string }) {
  const { hash } = useLocation();
  const [query, setQuery] = useState('');
  const { data, error } = useQuery({ queryKey: ['manual'], queryFn: loadManual, staleTime: Infinity });
  const page = data?.pages.find((entry) => entry.name === name);
  // The router scrolls before the text has arrived.
  useEffect(() => {
    if (page && hash) document.getElementById(hash)?.scrollIntoView();
  }, [page, hash]);

  const clear = () => setQuery('');
  const [part = 'guide'] = page ? name.split('/') : [];
  const contents = contentsOf(part, data?.pages ?? []).map(({ title, pages }, i) => {
    const links = pages.map((entry) => (
      <li key={entry.name}>
        <PageLink page={entry} onGo={clear} />
      </li>
    ));
    if (!title) return links;
    const open = name === part ? i < 2 : pages.some((entry) => entry.name === name);
    return (
      <ContentsGroup key={title} title={title} open={open}>
        {links}
      </ContentsGroup>
    );
  });
  const content = () => {
    if (error)
      return (
        <ErrorPanel page what="The manual could not be loaded" error={asApiError(error)} safe="Load the page again." />
      );
    if (!data) return <Loading what="the manual" />;
    if (query.trim()) return <Results hits={searchManual(data.pages, query)} onGo={clear} />;
    if (!page) return <h1>The manual has no page {name}</h1>;
    return <Markdown text={page.text} file={page.file} images={data.images} />;
  };
  return (
    <HelpFrame tab={page?.title ?? 'Help'} contents={contents}>
      <HelpSearch label="Search the manual" value={query} onChange={setQuery} />
      {content()}
    </HelpFrame>
  );
}

export function ManualPage() {
  const name = useParams({ from: '/help/$' })._splat || 'guide';
  return <Manual key={name} name={name} />;
}
