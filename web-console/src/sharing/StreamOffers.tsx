import { Table } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { useAcceptStreamOffer, useDeclineStreamOffer, useStreamOffers } from '../origins/api';
import type { StreamOffer } from '../api/types';
import { useDenied } from '../frame/permissions';
import { shortKey } from '../lib/format';
import { bucketOf } from '../lib/stream-words';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { Listing } from '../ui/Listing';
import { ShortKey } from '../ui/ShortKey';
import { type State, StateMark } from '../ui/StateMark';
import { useMirrorName } from './ShareStreamDialog';

const STATE: Record<StreamOffer['state'], [State, string]> = {
  offered: ['watch', 'waits for you'],
  accepted: ['steady', 'accepted'],
  declined: ['held', 'declined'],
  expired: ['held', 'ended'],
  ended: ['held', 'stream deleted'],
};

interface Asked {
  offer: StreamOffer;
  act: 'accept' | 'decline';
}

/** The streams of other accounts that this one may mirror. */
export function StreamOffers({ account }: { account: string }) {
  const offers = useStreamOffers(account);
  const [asked, setAsked] = useState<Asked | null>(null);
  return (
    <>
      <Listing
        query={offers}
        what="offered streams"
        columns={['Stream', 'From', 'State']}
        rows={1}
        empty={<p className="ink2">No other account shares a stream with this one.</p>}
      >
        {(rows) => (
          <Table aria-label="Streams that are shared with this account">
            <Table.Thead>
              <Table.Tr>
                <Table.Th>Stream</Table.Th>
                <Table.Th className="from-desk">Key of its account</Table.Th>
                <Table.Th>State</Table.Th>
                <Table.Th className="num from-desk">Expires</Table.Th>
                <Table.Th>
                  <span className="vh">Actions</span>
                </Table.Th>
              </Table.Tr>
            </Table.Thead>
            <Table.Tbody>
              {rows.map((offer) => (
                <Row key={offer.id} offer={offer} onAsk={setAsked} />
              ))}
            </Table.Tbody>
          </Table>
        )}
      </Listing>
      {asked?.act === 'accept' ? <AcceptDialog offer={asked.offer} onClose={() => setAsked(null)} /> : null}
      {asked?.act === 'decline' ? <DeclineDialog offer={asked.offer} onClose={() => setAsked(null)} /> : null}
    </>
  );
}

function Row({ offer, onAsk }: { offer: StreamOffer; onAsk: (asked: Asked) => void }) {
  const no = useDenied('sharing:write');
  const [state, word] = STATE[offer.state];
  const verb = offer.state === 'accepted' ? 'Mirror' : 'Accept';
  return (
    <Table.Tr>
      <Table.Td>
        <div className="two-lines">
          <span className="resource">{offer.stream}</span>
          <span className="tiny ink3 break">from {offer.exporter_name}</span>
        </div>
      </Table.Td>
      <Table.Td className="ink2 from-desk">
        <ShortKey text={offer.exporter_public_key} what={`public key of the account that shares ${offer.stream}`}>
          {shortKey(offer.exporter_public_key)}
        </ShortKey>
      </Table.Td>
      <Table.Td>
        <StateMark state={state}>{word}</StateMark>
      </Table.Td>
      <Table.Td className="num ink2 from-desk">{offer.expires_at ? <Ago time={offer.expires_at} /> : 'never'}</Table.Td>
      <Table.Td className="num">
        <span className="line row-actions">
          {offer.state === 'expired' || offer.state === 'ended' ? null : (
            <Button
              size="compact"
              look={offer.state === 'offered' ? 'primary' : 'plain'}
              aria-label={`${verb} ${offer.stream}`}
              blocked={no}
              onClick={() => onAsk({ offer, act: 'accept' })}
            >
              {verb}
            </Button>
          )}
          {offer.state === 'offered' || offer.state === 'accepted' ? (
            <Button
              size="compact"
              look="danger"
              aria-label={`Decline ${offer.stream}`}
              blocked={no}
              onClick={() => onAsk({ offer, act: 'decline' })}
            >
              Decline
            </Button>
          ) : null}
        </span>
      </Table.Td>
    </Table.Tr>
  );
}

interface DialogProps {
  offer: StreamOffer;
  onClose: () => void;
}

function AcceptDialog({ offer, onClose }: DialogProps) {
  const navigate = useNavigate();
  const accept = useAcceptStreamOffer(offer);
  const { fields, problem, name } = useMirrorName(offer.stream, 'Make a mirror of it');
  const account = offer.account_id;
  const done = () => {
    noteDone(name ? `Mirror ${name} created.` : `${offer.stream} accepted.`);
    if (!name) onClose();
    else if (bucketOf(offer.stream))
      void navigate({ to: '/accounts/$account/kv/$bucket', params: { account, bucket: name } });
    else void navigate({ to: '/accounts/$account/streams/$stream', params: { account, stream: name } });
  };
  return (
    <FormDialog
      opened
      onClose={onClose}
      title={
        <>
          Mirror <span className="mono break">{offer.stream}</span>
        </>
      }
      lead={`From ${offer.exporter_name}, with the key ${shortKey(offer.exporter_public_key)}. A mirror uses this account’s storage.`}
      act={name ? 'Create mirror' : 'Accept stream'}
      blocked={problem}
      call={accept.call}
      onSubmit={() => accept.mutate(name, { onSuccess: done })}
    >
      {fields}
    </FormDialog>
  );
}

function DeclineDialog({ offer, onClose }: DialogProps) {
  const decline = useDeclineStreamOffer();
  const done = () => {
    noteDone(`${offer.stream} declined.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={
        <>
          Decline <span className="mono break">{offer.stream}</span>
        </>
      }
      act="Decline stream"
      call={decline.call}
      onSubmit={() => decline.mutate(offer, { onSuccess: done })}
    >
      <p className="small">Mirrors and sources of it stall and keep what they have. You can accept it again later.</p>
    </FormDialog>
  );
}
