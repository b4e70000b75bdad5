import { api, body } from './client';
import { asApiError } from './error';

const REGISTRY = '/v1/accounts/{account}/schema-registry';

/** Reads what a Terraform import reads: the latest version and the name's own settings, if it has any. */
export async function readAsImported(account: string, subject: string) {
  const path = { account, subject };
  const [version, config] = await Promise.all([
    api.GET(`${REGISTRY}/subjects/{subject}/versions/{version}`, { params: { path: { ...path, version: 'latest' } } }),
    api.GET(`${REGISTRY}/config/{subject}`, { params: { path } }).catch((error: unknown) => {
      if (asApiError(error).status !== 404) throw error;
      return null;
    }),
  ]);
  return {
    account_id: account,
    ...body(version),
    compatibility: config?.data?.compatibilityLevel,
    compatibility_policy: config?.data?.compatibilityPolicy,
  };
}
