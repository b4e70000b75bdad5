import { Link } from '@tanstack/react-router';
import type { RelationNode } from '../api/relations';

/** A node's name, linked to its page. */
export function RelationLink({ account, node }: { account: string; node: RelationNode }) {
  const { id, name } = node;
  const stream = node.stream ?? '';
  const shown = { className: 'mono', title: name, children: name };
  switch (node.kind) {
    case 'stream':
      return <Link {...shown} to="/accounts/$account/streams/$stream" params={{ account, stream }} />;
    case 'kv_bucket':
      return <Link {...shown} to="/accounts/$account/kv/$bucket" params={{ account, bucket: name }} />;
    case 'object_bucket':
      return <Link {...shown} to="/accounts/$account/objects/$bucket" params={{ account, bucket: name }} />;
    case 'consumer':
      return (
        <Link
          {...shown}
          to="/accounts/$account/streams/$stream/consumers/$consumer"
          params={{ account, stream, consumer: name }}
        />
      );
    case 'connector':
      return <Link {...shown} to="/accounts/$account/connectors/$connector" params={{ account, connector: id }} />;
    case 'device':
      return <Link {...shown} to="/accounts/$account/mqtt/devices/$device" params={{ account, device: id }} />;
    case 'device_group':
      return <Link {...shown} className="" to="/accounts/$account/mqtt" params={{ account }} />;
    case 'schema':
      return <Link {...shown} to="/accounts/$account/schemas/$schema" params={{ account, schema: name }} />;
    case 'snapshot_schedule':
      return (
        <Link
          {...shown}
          className=""
          to="/accounts/$account/streams/$stream"
          params={{ account, stream }}
          search={{ tab: 'snapshots' }}
        />
      );
    default:
      return <span {...shown} />;
  }
}
