import { useState } from 'react';
import { asApiError } from '../api/error';
import { useHere } from '../frame/here';
import { Button } from '../ui/Button';
import { ErrorLine } from '../ui/ErrorPanel';
import { FormDialog } from '../ui/FormDialog';
import { CheckField, PlainField, SelectField } from '../ui/FormFields';
import { StateMark } from '../ui/StateMark';
import { Note } from '../ui/states';
import {
  type AccountFailover,
  type FailoverAction,
  type FailoverRequest,
  switchTargets,
  useFailoverAction,
  useFailoverPlan,
} from './account-failover';
import { PlanSummary } from './PlanSummary';
import { useRepublishDenied } from './Uncopied';

interface Props {
  status: AccountFailover;
  onClose: () => void;
}

interface PlanProps {
  request: FailoverRequest;
  act: string;
  lead: string;
  onClose: () => void;
  /** What must be typed before an action that can lose messages. */
  confirmWith?: string | undefined;
  children?: React.ReactNode;
}

/** Shows the request's dry run, and sends the request only after that has passed. */
function PlanDialog({ request, act, lead, onClose, confirmWith, children }: PlanProps): React.ReactElement {
  const { account } = useHere();
  const plan = useFailoverPlan(account.id, request);
  const action = useFailoverAction(account.id);
  const [typed, setTyped] = useState('');
  const unconfirmed = confirmWith !== undefined && typed !== confirmWith ? `Type ${confirmWith} first.` : null;
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={act}
      lead={lead}
      act={act}
      danger={confirmWith !== undefined}
      blocked={plan.error ? 'The dry run has failed.' : plan.data ? unconfirmed : 'The dry run is under way.'}
      call={action.call}
      onSubmit={() => action.mutate(request, { onSuccess: onClose })}
    >
      {children}
      {plan.error ? (
        <>
          <ErrorLine error={asApiError(plan.error)} />
          <div>
            <Button blocked={plan.isFetching ? 'The dry run is under way.' : null} onClick={() => void plan.refetch()}>
              Check again
            </Button>
          </div>
        </>
      ) : plan.data ? (
        <PlanSummary action={request.action} plan={plan.data} />
      ) : (
        <StateMark state="work">Checking what would happen</StateMark>
      )}
      {confirmWith === undefined ? null : (
        <PlainField label={`Type ${confirmWith} to go on`} mono value={typed} onChange={setTyped} />
      )}
    </FormDialog>
  );
}

/** The chosen region, and a field for it if there is a choice. The regions can change while the dialog is open. */
function useRegionChoice(regions: readonly string[], fallback: string | null): [string, React.ReactNode] {
  const [chosen, setChosen] = useState(fallback ?? '');
  const region = regions.includes(chosen) ? chosen : (regions[0] ?? chosen);
  const options = regions.map((value) => ({ value, label: value }));
  const field = <SelectField label="Region" mono value={region} onChange={setChosen} options={options} />;
  return [region, regions.length > 1 ? field : null];
}

/** The body of an unfinished operation of this action. Continuing starts from its choices. */
function unfinished({ operation, request }: AccountFailover, action: FailoverAction): AccountFailover['request'] {
  return operation?.kind === `account.${action}` && operation.state !== 'succeeded' ? request : null;
}

export function MirrorAccountDialog({ status, onClose }: Props): React.ReactElement {
  const others = useHere().account.regions.filter((name) => name !== status.home_region);
  const [region, field] = useRegionChoice(others, status.standby_region);
  return (
    <PlanDialog
      request={{ action: 'mirror', body: { region } }}
      act={`Mirror to ${region}`}
      lead="Each stream and bucket without a standby gets one, and a superseded stream is made one. Standbys count towards the account’s limits and traffic."
      onClose={onClose}
    >
      {field}
    </PlanDialog>
  );
}

export function SwitchDialog({ status, onClose }: Props): React.ReactElement {
  const [region, field] = useRegionChoice(
    switchTargets(status),
    unfinished(status, 'switch')?.region ?? status.standby_region,
  );
  const [anyway, setAnyway] = useState(false);
  const outage = status.streams.some(({ state, standbys }) => state === 'unreachable' && standbys.length > 0);
  const planned = !outage && !anyway;
  return (
    <PlanDialog
      request={{ action: 'switch', body: { region, ...(planned || anyway ? { planned } : {}) } }}
      act={`Switch to ${region}`}
      lead={`The standbys in ${region} take over the names, subjects and consumers of their streams. Clients need that region’s URLs, and no restart.`}
      confirmWith={planned ? undefined : region}
      onClose={onClose}
    >
      {field}
      {outage ? (
        <Note tone="fault" title="Unreachable streams continue from their last copy.">
          Later messages are missing until you return and publish them again. Jobs that were finished since run again.
        </Note>
      ) : null}
      <CheckField
        text="Switch even if a standby cannot catch up"
        help="Otherwise a stream that answers goes on where it is, and nothing of it stays behind."
        checked={anyway}
        onChange={setAnyway}
      />
    </PlanDialog>
  );
}

export function ReturnDialog({ status, onClose }: Props): React.ReactElement {
  const denied = useRepublishDenied();
  const [republish, setRepublish] = useState(!denied && unfinished(status, 'return')?.republish === true);
  return (
    <PlanDialog
      request={{ action: 'return', body: republish ? { republish } : {} }}
      act={`Return to ${status.home_region}`}
      lead="Each stream serves at home again, and ends with a standby. Clients go on meanwhile, apart from a short pause."
      onClose={onClose}
    >
      <CheckField
        text="Publish again what is kept aside"
        help="Otherwise only buckets get theirs. Those of streams wait in side streams, where you can check them first."
        fixed={denied ?? undefined}
        checked={republish}
        onChange={setRepublish}
      />
    </PlanDialog>
  );
}

/** With every stream at home, returning only publishes. */
export function RepublishDialog({ onClose }: Props): React.ReactElement {
  return (
    <PlanDialog
      request={{ action: 'return', body: { republish: true } }}
      act="Publish again"
      lead="Streams get the messages as new ones, and buckets get what they have not changed since. Each side stream is deleted once it is empty."
      onClose={onClose}
    />
  );
}
