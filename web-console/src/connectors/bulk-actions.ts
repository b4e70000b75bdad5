import { api, body } from '../api/client';
import { useDenied } from '../frame/permissions';
import { count } from '../lib/format';
import { removalFigures, removalOf } from '../lib/removal';
import type { BulkAction, Plan } from '../ui/selection/action';
import { actOn, checkDeletion, type Connector, deleteConnector, useChangeDenied } from './api';
import { isInbound } from './words';

const progress = ({ status: { copied, lag } }: Connector) =>
  `${count(copied)} copied, ${lag === null ? 'an unknown number' : count(lag)} not yet.`;

export function useConnectorActions(): BulkAction<Connector>[] {
  const denied = useDenied('connectors:write');
  const inboundDenied = useChangeDenied('kafka_in');
  const outboundDenied = useChangeDenied('kafka_out');
  const checkWith =
    (plan: (connector: Connector) => Plan | string | Promise<Plan>) =>
    async ({ type, account_id: account, id: connector }: Connector) =>
      (isInbound(type) ? inboundDenied : outboundDenied) ??
      plan(
        body(
          await api.GET('/v1/accounts/{account}/connectors/{connector}', { params: { path: { account, connector } } }),
        ),
      );
  return [
    {
      verb: 'Pause',
      kind: 'plain',
      denied,
      consequence: 'They keep their positions, and copy nothing until they are resumed.',
      check: checkWith((one) =>
        one.paused
          ? 'It is already paused.'
          : { impact: progress(one), run: () => actOn(one, 'pause').then(() => 'Paused.') },
      ),
    },
    {
      verb: 'Resume',
      kind: 'plain',
      denied,
      consequence: 'Copying continues where it stopped.',
      check: checkWith((one) =>
        one.paused
          ? { impact: progress(one), run: () => actOn(one, 'resume').then(() => 'Resumed.') }
          : 'It is not paused.',
      ),
    },
    {
      verb: 'Delete',
      kind: 'destructive',
      denied,
      consequence:
        'Their positions, consumers and secrets are deleted. Copied messages stay. There is no undo, and Terraform will recreate what it manages.',
      check: checkWith(async (one) => {
        const dryRun = await checkDeletion(one);
        const removal = removalOf(dryRun);
        const removes = removal ? [`Removes ${removalFigures(removal).figure} of the stored messages.`] : [];
        return {
          impact: [progress(one), ...removes, ...dryRun.warnings].join(' '),
          run: () => deleteConnector(one).then(() => 'Deleted.'),
        };
      }),
    },
  ];
}
