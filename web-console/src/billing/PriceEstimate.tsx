import { type ReactNode, useState } from 'react';
import { api, body } from '../api/client';
import { asApiError } from '../api/error';
import type { components } from '../api/schema';
import { useQuery } from '../api/use-query';
import { money } from '../lib/money';
import { allRead, problemOf, valueOf } from '../lib/typed/reading';
import { useDebounced } from '../lib/use-debounced';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { CountField } from '../ui/TypedFields';
import type { Plan } from './billing-types';
import { meterName, METERS } from './model/meters';
import { EXAMPLE_WORKLOAD, MOST_WORKLOADS, readBoundedCount, readWorkload, type WorkloadForm } from './model/workloads';
import { PlanTable } from './PlanTable';
import { WorkloadFields } from './WorkloadFields';

const EXAMPLE = { workloads: [{ id: 0, form: EXAMPLE_WORKLOAD }], connections: '100' };

const QUANTITIES = [
  ['egress_bytes', 'egress'],
  ['ingress_bytes', 'ingress'],
  ['write_bytes', 'stream writes'],
  ['protocol_bytes', 'protocol overhead'],
  ['cross_region_bytes', 'cross-region traffic'],
  ['storage_bytes', 'storage'],
  ['archive_bytes', 'archive'],
] as const;

function readUse(use: typeof EXAMPLE) {
  const workloads = new Map(use.workloads.map(({ id, form }) => [id, readWorkload(form)]));
  const connections = readBoundedCount(use.connections);
  const query = {
    workload: [...workloads.values()].map(({ parameter }) => parameter),
    connections: String(valueOf(connections) ?? 0),
  };
  const complete = allRead({ connections }) && [...workloads.values()].every((workload) => workload.complete);
  return { query, complete, workloads, connections };
}

function usageText(usage: components['schemas']['EstimatedUse']): string {
  return QUANTITIES.filter(([key]) => usage[key] > 0)
    .map(([key, name]) => `${METERS.egress_bytes.rounded(BigInt(usage[key]))} of ${name}`)
    .join(', ');
}

function Cost({ estimate: { lines, total, currency } }: { estimate: components['schemas']['PlanEstimate'] }) {
  const over = lines.filter((line) => line.over_limit).map((line) => meterName(line.meter).toLowerCase());
  if (over.length > 0) return <span className="ink2">Over the limit: {over.join(', ')}</span>;
  return (
    <>
      <div className="h2">{money(total, currency)}</div>
      {lines
        .filter((line) => line.amount > 0)
        .map((line) => (
          <div key={line.meter} className="tiny ink3">
            {meterName(line.meter)} {money(line.amount, currency)}
          </div>
        ))}
    </>
  );
}

/** The comparison of plans, with what billing would charge on each for the workloads that are entered. */
export function PriceEstimate({ plans, action }: { plans: readonly Plan[]; action: (plan: Plan) => ReactNode }) {
  const [use, setUse] = useState(EXAMPLE);
  const { query, complete, workloads, connections } = readUse(useDebounced(use, 300));
  const { data, error } = useQuery({
    queryKey: ['plan-estimates', complete && query],
    queryFn: async () => body(await api.GET('/v1/plans/estimates', { params: { query } })),
    enabled: complete,
    meta: { billing: true },
    retry: false,
  });
  const change = (id: number, form: WorkloadForm) =>
    setUse({ ...use, workloads: use.workloads.map((one) => (one.id === id ? { id, form } : one)) });
  const remove = (id: number) => setUse({ ...use, workloads: use.workloads.filter((one) => one.id !== id) });
  const add = () => {
    const id = Math.max(...use.workloads.map((one) => one.id)) + 1;
    setUse({ ...use, workloads: [...use.workloads, { id, form: EXAMPLE_WORKLOAD }] });
  };
  const cost = (plan: Plan) => {
    const estimate = data?.data.find((entry) => entry.plan === plan.key);
    return estimate ? <Cost estimate={estimate} /> : '–';
  };
  return (
    <>
      <h2 className="h2">Estimate your month</h2>
      {use.workloads.map(({ id, form }, index) => (
        <WorkloadFields
          key={id}
          name={`Workload ${index + 1}`}
          form={form}
          problems={workloads.get(id)?.problems ?? {}}
          onChange={(next) => change(id, next)}
          onRemove={use.workloads.length > 1 ? () => remove(id) : null}
        />
      ))}
      <div>
        <Button
          blocked={use.workloads.length >= MOST_WORKLOADS ? `At most ${MOST_WORKLOADS} workloads.` : null}
          onClick={add}
        >
          Add a workload
        </Button>
      </div>
      <div className="estimate-fields">
        <CountField
          label="Connections"
          placeholder="0"
          error={problemOf(connections)}
          value={use.connections}
          onChange={(text) => setUse({ ...use, connections: text })}
        />
      </div>
      {error ? <ErrorLine error={asApiError(error)} /> : null}
      <p className="ink2 estimate-usage">
        {data ? `A month comes to ${usageText(data.usage) || 'no traffic'}.` : null}
      </p>
      <PlanTable plans={plans} action={action} estimate={cost} />
    </>
  );
}
