import { Table } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { type ReactElement, useState } from 'react';
import { useCarryOverStreamShare, useRevokeStreamShare, useStreamShares } from '../origins/api';
import { useTree } from '../api/queries';
import type { StreamShare } from '../api/types';
import { useDenied } from '../frame/permissions';
import { accountName } from './sharing-model';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { DangerDialog } from '../ui/DangerDialog';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { Listing } from '../ui/Listing';
import { ShortKey } from '../ui/ShortKey';
import { type State, StateMark } from '../ui/StateMark';
import { CopyTerraform } from '../ui/Terraform';

const STATE: Record<StreamShare['state'], [State, string]> = {
  offered: ['work', 'not accepted yet'],
  accepted: ['steady', 'accepted'],
  declined: ['held', 'declined'],
  expired: ['held', 'ended'],
  ended: ['held', 'stream deleted'],
};

/** The accounts that may mirror one stream, or any stream of the account. */
export function StreamShares({ account, stream, empty }: { account: string; stream?: string; empty: React.ReactNode }) {
  const shares = useStreamShares(account, stream);
  const tree = useTree().data;
  const revoke = useRevokeStreamShare();
  const [revoking, setRevoking] = useState<StreamShare | null>(null);
  const [carrying, setCarrying] = useState<StreamShare | null>(null);
  const nameOf = (share: StreamShare) => accountName(share.target_account_id, share.target_public_key, tree);
  return (
    <>
      <Listing query={shares} what="shared streams" columns={['Stream', 'Shared with', 'State']} rows={1} empty={empty}>
        {(rows) => (
          <Table aria-label="Streams that this account shares">
            <Table.Thead>
              <Table.Tr>
                <Table.Th>Stream</Table.Th>
                <Table.Th>Shared with</Table.Th>
                <Table.Th>State</Table.Th>
                <Table.Th className="num from-desk">Expires</Table.Th>
                <Table.Th>
                  <span className="vh">Actions</span>
                </Table.Th>
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {rows.map((share) => (
                <Row
                  key={share.id}
                  share={share}
                  target={nameOf(share)}
                  onRevoke={() => setRevoking(share)}
                  onCarryOver={() => setCarrying(share)}
                />
              ))}
            </Table.Tbody>
          </Table>
        )}
      </Listing>
      {carrying ? <CarryOver share={carrying} target={nameOf(carrying)} onClose={() => setCarrying(null)} /> : null}
      {revoking ? (
        <DangerDialog
          opened
          onClose={() => setRevoking(null)}
          act="Revoke share"
          title="Revoke share of"
          name={revoking.stream}
          impact={[{ what: 'Shared with', figure: nameOf(revoking) }]}
          consequence="That account’s mirrors and sources stall. They keep what they have copied."
          onConfirm={async () => {
            await revoke.mutateAsync(revoking);
            noteDone(`Share of ${revoking.stream} revoked.`);
          }}
        />
      ) : null}
    </>
  );
}

interface ShareProps {
  share: StreamShare;
  target: string;
}

function CarryOver({ share, target, onClose }: ShareProps & { onClose: () => void }): ReactElement {
  const carryOver = useCarryOverStreamShare();
  const onSuccess = (): void => {
    noteDone(`Share of ${share.stream} carried over.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={`Share the new ${share.stream}`}
      act="Carry share over"
      call={carryOver.call}
      onSubmit={() => carryOver.mutate(share, { onSuccess })}
    >
      <p>
        This share ended when its stream was deleted. Carrying it over lets {target} read every message of the stream
        that has this name now.
      </p>
    </FormDialog>
  );
}

function Row({ share, target, onRevoke, onCarryOver }: ShareProps & Record<'onRevoke' | 'onCarryOver', () => void>) {
  const no = useDenied('sharing:write');
  const [state, word] = STATE[share.state];
  const what = `share of ${share.stream} with ${target}`;
  return (
    <Table.Tr>
      <Table.Td>
        <Link
          className="resource"
          to="/accounts/$account/streams/$stream"
          params={{ account: share.account_id, stream: share.stream }}
        >
          {share.stream}
        </Link>
      </Table.Td>
      <Table.Td>
        <ShortKey text={share.target_public_key} what={`public key of ${target}`}>
          {target}
        </ShortKey>
      </Table.Td>
      <Table.Td>
        <StateMark state={state}>{word}</StateMark>
      </Table.Td>
      <Table.Td className="num ink2 from-desk">{share.expires_at ? <Ago time={share.expires_at} /> : 'never'}</Table.Td>
      <Table.Td className="num">
        <span className="line row-actions">
          {share.state === 'ended' ? (
            <Button size="compact" aria-label={`Carry over ${what}`} blocked={no} onClick={onCarryOver}>
              Carry over
            </Button>
          ) : (
            <CopyTerraform kind="stream_share" object={share} what={what} size="compact" />
          )}
          <Button size="compact" look="danger" aria-label={`Revoke ${what}`} blocked={no} onClick={onRevoke}>
            Revoke
          </Button>
        </span>
      </Table.Td>
    </Table.Tr>
  );
}
