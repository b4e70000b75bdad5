import type { BalancerPlan } from '../src/staff/api';
import type { Answer, Call } from './call';

/** The staff area's cluster routes: one region that has lost a node, and one that does not answer. */
export class BalancerRoutes {
  private readonly plan: BalancerPlan = {
    leader: 'eu-b-1',
    state: 'blocked',
    replace_after_seconds: 900,
    nodes: ['a-1', 'a-2', 'b-1', 'c-1'].map((name, i) => ({
      name: `eu-${name}`,
      zone: `az:${name.charAt(0)}`,
      state: i ? 'online' : 'lost',
      drain: 'none',
      used_bytes: i * 90e9,
      capacity_bytes: i ? 500e9 : 0,
      busy_percent: i * 11,
      replicas: 6,
      leaders: i,
      single_replica_streams: 1,
    })),
    moves_running: 1,
    moves_waiting: 0,
    moves: [
      {
        kind: 'replica',
        subject: 'S-R3F-8hTq2LmZ',
        from: 'eu-a-1',
        to: 'eu-a-2',
        bytes: 31e9,
        reason: 'node_lost',
        running: true,
      },
    ],
    obstacles: [{ kind: 'single_replica', node: 'eu-a-1', message: 'eu-a-1 has the only replica of A > SCANS.' }],
    started: { node_lost: 1 },
  };

  answer(call: Call): Answer {
    const cluster = { region: 'eu', balancer: this.plan };
    if (call.method === 'GET')
      return [200, { clusters: [cluster, { region: 'us', problem: 'The cluster has no metadata leader.' }] }];
    const action = call.parts.at(-1);
    const node = this.plan.nodes.find(({ name }) => name === call.body.node);
    if (node) node.drain = action === 'drain' ? 'draining' : 'none';
    else this.plan.state = action === 'pause' ? 'paused' : 'blocked';
    return [200, cluster];
  }
}
