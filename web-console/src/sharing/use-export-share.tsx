import { useState } from 'react';
import { api, body } from '../api/client';
import { useImports } from '../api/resources';
import type { Export } from '../api/types';
import { PlainField } from '../ui/FormFields';
import { freeName, localSubjectProblem } from './sharing-model';
import { useShareTarget } from './use-share-target';

/**
 * Shares an export, and imports it in an account of the organisation that the person may change too. When the import is
 * refused, sending again repeats the import alone.
 */
export function useExportShare(owner: string, subject: string, taken: readonly (string | null)[]) {
  const target = useShareTarget(owner, taken, 'Import it there now');
  const [local, setLocal] = useState('');
  const [made, setMade] = useState<{ share: string; account: { id: string; name: string } } | null>(null);
  const importer = made?.account ?? (target.acceptedAtOnce ? target.account : undefined);
  const imports = useImports(importer?.id ?? '', importer !== undefined);
  const localWrong = importer ? localSubjectProblem(local) : null;

  const fields = (
    <>
      {made ? null : target.fields}
      {importer ? (
        <PlainField
          label={`Local subject in ${importer.name}`}
          mono
          subject
          optional
          value={local}
          onChange={setLocal}
          error={localWrong}
          placeholder={subject || 'the same'}
          help="Empty: the same. $1 stands for the first wildcard."
        />
      ) : null}
    </>
  );

  const send = async (entry: Export, key: string) => {
    const header = { 'Idempotency-Key': key };
    const params = { path: { export: entry.id }, header };
    const share =
      made?.share ?? body(await api.POST('/v1/exports/{export}/shares', { params, body: target.body() })).id;
    if (!importer) return;
    setMade({ share, account: importer });
    const name = freeName(entry.name, imports.data?.map((one) => one.name) ?? []);
    await api.POST('/v1/accounts/{account}/imports', {
      params: { path: { account: importer.id }, header },
      body: {
        name,
        type: entry.type,
        subject: entry.subject,
        share_id: share,
        ...(local && local !== entry.subject ? { local_subject: local } : {}),
      },
    });
  };

  return {
    fields,
    send,
    /** What decides whether a repeated call is the same one. */
    content: [target.body(), local],
    blocked: (made ? null : target.blocked) ?? localWrong,
    /** Set from the moment that only the import is missing. */
    unfinished: made && `It is shared with ${made.account.name}, but not imported there yet.`,
    outcome: importer ? `imported in ${importer.name}` : 'offered. The other account has yet to accept it',
  };
}
