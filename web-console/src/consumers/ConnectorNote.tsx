import { type RelationNode, useRelations } from '../api/relations';
import type { Consumer } from '../api/types';
import { ButtonLink } from '../ui/Button';
import { Note } from '../ui/states';
import { connectorIdOf } from '../frame/ReadableName';

interface Owner {
  id: string;
  /** Undefined until it is read, and for a role that does not show connectors. */
  node: RelationNode | undefined;
  /** The consumer is a leftover, such as a copy in a restored stream. */
  gone: boolean;
}

/** The connector that a consumer belongs to, or null. */
export function useOwner({ account_id: account, stream_name: stream, name }: Consumer): Owner | null {
  const id = connectorIdOf(name);
  const relations = useRelations(account, { stream }, id !== undefined).data;
  const node = relations?.nodes.find((one) => one.id === id && one.stream === stream);
  return id ? { id, node, gone: !node && relations?.hidden.includes('connector') === false } : null;
}

export function ConnectorNote({ account, owner: { id, node, gone } }: { account: string; owner: Owner }) {
  if (gone) {
    return (
      <Note tone="held" title="No connector uses this consumer now.">
        It was made for one, so clients cannot pull from it.
      </Note>
    );
  }
  const whose = node?.health
    ? `the connector ${node.name}, which is ${node.health.message.toLowerCase()}`
    : 'a connector';
  const state = node?.health?.state ?? 'steady';
  return (
    <Note
      tone={state === 'steady' ? 'info' : state}
      mark={state}
      title={<span className="break">This consumer belongs to {whose}.</span>}
      actions={
        <ButtonLink to="/accounts/$account/connectors/$connector" params={{ account, connector: id }}>
          Open connector
        </ButtonLink>
      }
    >
      Only the connector can take its messages. Pause, reset or change it there.
    </Note>
  );
}
