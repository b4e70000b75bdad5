import type { Export, Import } from '../../src/api/types';
import { makeExport, makeImport } from '../access-state';
import { ACCOUNT, added, DRY_RUN, page, routes } from '../call';
import { ACCOUNT_KEY, DAY, idOf, IDS, newId, stamps } from '../ids';

export const OFFER = {
  share_id: idOf('shr', 'offer'),
  account_id: IDS.account,
  exporter_account_id: null,
  exporter_name: 'Harbour Customs, default',
  exporter_public_key: ACCOUNT_KEY,
  name: 'tolls',
  subject: 'tolls.eu.*',
  type: 'stream',
  description: 'Tolls as they are charged',
  response_type: null,
  account_token_position: 0,
  state: 'offered',
  expires_at: null,
  import_count: 0,
  ...stamps(Date.now() - DAY),
};

export const sharingRoutes = [
  routes(ACCOUNT, {
    'GET /exports': ({ state }) => page(state.access.exports),
    'POST /exports': ({ state, body, now }) => added(state.access.exports, makeExport(body as Export, now)),
    'GET /imports': ({ state }) => page(state.access.imports),
    'POST /imports': ({ state, body, now }) => added(state.access.imports, makeImport(body as Import, now)),
    'GET /offers': ({ state }) => page(state.access.exports.length ? [OFFER] : []),
    'POST /offers/{share}/actions/accept': () => ({ ...OFFER, state: 'accepted' }),
    'GET /stream-shares': ({ state }) => page(state.streamShares),
    'GET /stream-offers': ({ state }) => page(state.streamOffers),
  }),
  routes('/v1/exports/{export}', {
    'dry:DELETE': () => ({ ...DRY_RUN, affected: { shares: 2, imports: 2 } }),
    'GET /shares': ({ state, id }) => page(state.access.shares.filter(({ export_id }) => export_id === id)),
    'POST /shares': ({ state: { access }, id, body }) => {
      const state = body.target_account_id && body.auto_accept !== false ? 'accepted' : 'offered';
      return added(access.shares, { ...access.shares[0], ...body, id: newId('shr'), export_id: id, state });
    },
  }),
];
