import type { ReactNode } from 'react';
import { api, body } from '../api/client';
import { useQuery } from '../api/use-query';
import { helpForError } from '../lib/help-topics';

const LABELS = [
  ['support', 'Contact support'],
  ['status', 'Service status'],
  ['terms', 'Terms of service'],
  ['privacy', 'Privacy notice'],
] as const;

/** The pages that the operator has set. The list is empty until they are read. */
export function useOperatorLinks() {
  const { data } = useQuery({
    queryKey: ['operator-links'],
    // A failure is no error of the page, so it must not show as lost contact. The next use reads again.
    queryFn: () =>
      api.GET('/v1/links').then(
        (answer) => body(answer),
        () => null,
      ),
    staleTime: (query) => (query.state.data ? Infinity : 0),
  });
  return LABELS.flatMap(([kind, text]) => (data?.[kind] ? [{ kind, text, href: data[kind] }] : []));
}

/** A link that opens another tab, so that a half-filled form stays. */
export function NewTabLink({ href, children }: { href: string; children: ReactNode }) {
  return (
    <a href={href} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}

export function OperatorLinks({ only }: { only?: readonly (typeof LABELS)[number][0][] }) {
  return useOperatorLinks()
    .filter(({ kind }) => !only || only.includes(kind))
    .map(({ kind, text, href }) => (
      <NewTabLink key={kind} href={href}>
        {text}
      </NewTabLink>
    ));
}

export function ErrorHelp({ code }: { code: string }) {
  return (
    <>
      <NewTabLink href={helpForError(code)}>Read the manual</NewTabLink>
      <OperatorLinks only={['support', 'status']} />
    </>
  );
}

/** What a person agrees to by creating a login. */
export function TermsNotice() {
  const links = useOperatorLinks();
  const terms = links.find(({ kind }) => kind === 'terms');
  const privacy = links.find(({ kind }) => kind === 'privacy');
  if (!terms && !privacy) return null;
  return (
    <p className="small ink2">
      {terms ? (
        <>
          By creating an account you accept the <NewTabLink href={terms.href}>terms of service</NewTabLink>.{' '}
        </>
      ) : null}
      {privacy ? (
        <>
          The <NewTabLink href={privacy.href}>privacy notice</NewTabLink> says how your data is used.
        </>
      ) : null}
    </p>
  );
}
