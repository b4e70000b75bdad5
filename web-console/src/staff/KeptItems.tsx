import { type RegionKeptItems, useKeptItems } from './api';
import { NewTabLink } from '../ui/help-links';
import { bytes, count, plural } from '../lib/format';
import { shell } from '../lib/shell';
import { Command } from '../ui/Copy';
import { Listing } from '../ui/Listing';
import { Section } from '../ui/Page';
import { StateMark } from '../ui/StateMark';

type Item = NonNullable<RegionKeptItems['items']>[number];

const MAX_SHOWN = 50;
const KINDS: Record<Item['kind'], string> = {
  missing_stream: 'Missing stream',
  unknown_stream: 'Unknown stream',
  diverged_copy: 'Diverged copy of',
  files: 'Files',
};

function size(item: Item): string {
  const known = [
    item.messages < 0 ? null : plural(item.messages, 'message'),
    item.bytes < 0 ? null : bytes(item.bytes),
  ];
  return known.filter(Boolean).join(', ') || 'size unknown';
}

function ItemRow({ item, region }: { item: Item; region: string }) {
  const target = `${shell(item.node)} ${shell(item.id)} --region ${shell(region)}`;
  const rename = item.kind === 'diverged_copy' ? ' --as NEW_NAME' : '';
  return (
    <li className="kept-item">
      <span className="line wrap">
        <span className="break">
          {KINDS[item.kind]} <span className="mono">{item.stream || item.path}</span>
        </span>
        {item.urgent ? <StateMark state="fault">urgent</StateMark> : null}
      </span>
      <span className="small ink2 break">{item.reason}</span>
      <span className="tiny ink3 break">
        Node {item.node} · {size(item)}
        {item.account ? ` · account ${item.account}` : null}
      </span>
      {item.kind === 'missing_stream' ? (
        <span className="small ink2">
          Put the node’s store back to keep the messages. Discarding starts the stream empty.
        </span>
      ) : null}
      {item.restorable ? (
        <Command what="restore command">{`penstock-admin store restore ${target}${rename}`}</Command>
      ) : null}
      <Command what="discard command">{`penstock-admin store discard ${target}`}</Command>
    </li>
  );
}

function Region({ listing }: { listing: RegionKeptItems }) {
  const { region, problem, answered = [], silent = [], total = 0, items = [] } = listing;
  const shown = items.slice(0, MAX_SHOWN);
  return (
    <Section
      title={`Kept items in ${region}`}
      aside={shown.length < total ? `${count(shown.length)} of ${count(total)}` : null}
      end={total > 0 ? <NewTabLink href="/help/reference/admin#kept-items">What to do</NewTabLink> : null}
    >
      <div className="stack">
        {silent.length > 0 ? (
          <p className="break">
            <StateMark state="watch" /> No answer from {silent.join(', ')}.
          </p>
        ) : null}
        {total > 0 ? (
          <>
            <p className="ink2">
              Nodes keep what they cannot explain until an operator decides. The discard command only shows what would
              be lost, until you add <span className="mono nowrap">--yes</span>.
            </p>
            <ul className="kept-items">
              {shown.map((item) => (
                <ItemRow key={`${item.node} ${item.id}`} item={item} region={region} />
              ))}
            </ul>
          </>
        ) : (
          <p className="ink2">
            {problem ?? (answered.length > 0 ? `None on ${answered.join(', ')}.` : 'No node has answered.')}
          </p>
        )}
      </div>
    </Section>
  );
}

/** What the nodes of each region keep aside. The list needs no metadata leader, so it is read apart from the plan. */
export function KeptItems() {
  return (
    <Listing query={useKeptItems()} what="the kept items" rows={1}>
      {(regions) => regions.map((listing) => <Region key={listing.region} listing={listing} />)}
    </Listing>
  );
}
