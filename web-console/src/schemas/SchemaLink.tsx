import { Link } from '@tanstack/react-router';
import { useHere } from '../frame/here';

/** A link to a version of a schema, or without one to the latest. */
export function SchemaLink({ name, version }: { name: string; version?: number | null }) {
  const account = useHere().account.id;
  return (
    <Link
      className="mono break"
      to="/accounts/$account/schemas/$schema"
      params={{ account, schema: name }}
      search={version ? { version } : {}}
    >
      {version ? `${name} v${version}` : name}
    </Link>
  );
}
