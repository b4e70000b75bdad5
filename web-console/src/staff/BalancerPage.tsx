import { useState } from 'react';
import { type BalancerPlan, useClusters } from './api';
import { durationWords } from '../lib/duration';
import { count } from '../lib/format';
import { Button } from '../ui/Button';
import { Listing } from '../ui/Listing';
import { PageHead, Section } from '../ui/Page';
import { type State, StateMark } from '../ui/StateMark';
import { type BalancerChange, BalancerDialog } from './BalancerDialog';
import { MoveTable, NodeTable } from './BalancerTables';
import { KeptItems } from './KeptItems';

const STATES: Record<BalancerPlan['state'], { mark: State; text: string }> = {
  balanced: { mark: 'steady', text: 'Nothing needs to move.' },
  waiting: { mark: 'stale', text: 'The balancer waits for nodes to return or settle.' },
  moving: { mark: 'work', text: 'Streams keep serving while they move.' },
  blocked: { mark: 'fault', text: 'Part of the plan needs an operator.' },
  paused: { mark: 'held', text: 'Only drains and removals go on. Lost nodes are not replaced.' },
  upgrading: { mark: 'stale', text: 'The balancer starts once all nodes are upgraded.' },
};

function Region({ region, plan, first }: { region: string; plan: BalancerPlan; first: boolean }) {
  const [change, setChange] = useState<BalancerChange | null>(null);
  const { mark, text } = STATES[plan.state];
  const paused = plan.state === 'paused';
  return (
    <>
      <Section
        first={first}
        title={`Region ${region}`}
        aside={<StateMark state={mark}>{plan.state}</StateMark>}
        end={
          <Button onClick={() => setChange({ action: paused ? 'resume' : 'pause' })}>
            {paused ? 'Resume' : 'Pause'}
          </Button>
        }
      >
        <p className="ink2">
          {text} A node counts as lost after {durationWords(plan.replace_after_seconds * 1000)} offline.
        </p>
        {plan.nodes.length > 0 ? <NodeTable nodes={plan.nodes} onChange={setChange} /> : null}
      </Section>
      {plan.obstacles.length > 0 ? (
        <Section title="Obstacles">
          {plan.obstacles.map(({ message }) => (
            <p key={message} className="break">
              <StateMark state="fault" /> {message}
            </p>
          ))}
        </Section>
      ) : null}
      {plan.moves.length > 0 ? (
        <Section title="Moves" aside={`${count(plan.moves_running)} running, ${count(plan.moves_waiting)} waiting`}>
          <MoveTable moves={plan.moves} />
        </Section>
      ) : null}
      {change ? <BalancerDialog region={region} change={change} onClose={() => setChange(null)} /> : null}
    </>
  );
}

export function BalancerPage() {
  return (
    <>
      <PageHead
        tab="Balancer"
        title="Balancer"
        facts={<span>Rebuilds the replicas of lost nodes, and spreads data and leaders over the cluster.</span>}
      />
      <Listing query={useClusters()} what="the balancer's plan">
        {(clusters) =>
          clusters.map(({ region, balancer, problem }, i) =>
            balancer ? (
              <Region key={region} region={region} plan={balancer} first={i === 0} />
            ) : (
              <Section key={region} first={i === 0} title={`Region ${region}`}>
                <p className="ink2">{problem}</p>
              </Section>
            ),
          )
        }
      </Listing>
      <KeptItems />
    </>
  );
}
