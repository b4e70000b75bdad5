import { Link } from '@tanstack/react-router';
import { lazy, Suspense, useEffect, useState } from 'react';
import type { Health } from '../api/health';
import { useHere } from './here';
import { Button } from '../ui/Button';
import { StateMark } from '../ui/StateMark';
import '../advisor/advisor.css';
import { type Finding, type FindingScope, useCheck, useFindings } from '../advisor/api';
import { remedyLink, SEVERITIES } from '../advisor/parts';

const FindingList = lazy(async () => ({ default: (await import('../advisor/FindingList')).FindingList }));

interface Props {
  of: FindingScope;
  /** Leaves out findings that the page tells in its own way. */
  only?: (finding: Finding) => boolean;
  /** The live health, which is shown until the advisor has a finding as bad. */
  health?: Health;
}

/** One line with an object's worst finding. It unfolds to all of them, with their fixes. */
export function ObjectFindings({ of, only = () => true, health }: Props) {
  const account = useHere().account.id;
  const [open, setOpen] = useState(false);
  const query = useFindings(account, 'open', of);
  const [worst, ...others] = query.data?.filter(only) ?? [];
  const found = worst && SEVERITIES[worst.severity];
  const ahead =
    health?.state === 'fault'
      ? found?.state !== 'fault'
      : health?.state === 'watch' && (!worst || worst.severity === 'info');
  const live = ahead && !query.isPending && health?.reason !== worst?.kind ? health : undefined;
  useCheckOn(account, live?.state === 'fault');
  const state = live?.state ?? found?.state;
  return (
    <>
      {state ? (
        <div className="finding-line" data-state={state} role="group" aria-label="Findings">
          <StateMark state={state} hidden={live ? undefined : found?.word} />
          {live ? (
            <p>
              {live.reason === 'consumers' ? (
                <Link
                  to="/accounts/$account/streams/$stream"
                  params={{ account, stream: of.stream ?? '' }}
                  search={{ tab: 'consumers' }}
                >
                  <b>{live.message}</b>
                </Link>
              ) : (
                <b>{live.message}</b>
              )}
            </p>
          ) : null}
          {worst && !live ? <Headline account={account} finding={worst} of={of} /> : null}
          {worst ? (
            <Button size="compact" aria-expanded={open} onClick={() => setOpen(!open)}>
              {worst.fixes.length && !live ? 'Fix' : 'Details'}
              {others.length ? ` (${others.length + 1}${query.hasNextPage ? '+' : ''})` : ''}
            </Button>
          ) : null}
        </div>
      ) : null}
      {/* The list outlives its last finding, because a fix may be showing a new credential. */}
      {open ? (
        <div className="finding-details">
          <Suspense>
            <FindingList account={account} state="open" of={of} only={only} empty={<></>} />
          </Suspense>
        </div>
      ) : null}
    </>
  );
}

function Headline({ account, finding, of }: { account: string; finding: Finding; of: FindingScope }) {
  const { target, title, summary } = finding;
  const named = target.type === 'credential' || (target.type === 'consumer' && !of.consumer && !of.id);
  return (
    <>
      <p title={summary}>
        {finding.severity === 'info' ? <span aria-hidden="true">Advice: </span> : null}
        {named ? <span className="mono">{target.name}: </span> : null}
        <b>{title}</b>. <span className="ink2 from-desk">{summary}</span>
      </p>
      {of.type ? null : (
        <span className="nowrap from-desk">
          {remedyLink(account, finding) ??
            (named ? (
              <Link
                to="/accounts/$account/streams/$stream/consumers/$consumer"
                params={{ account, stream: target.stream ?? '', consumer: target.name }}
              >
                Open consumer
              </Link>
            ) : null)}
        </span>
      )}
    </>
  );
}

function useCheckOn(account: string, needed: boolean) {
  const { mutate } = useCheck(account);
  useEffect(() => {
    if (needed) mutate();
  }, [needed, mutate]);
}
