import { Command } from '../ui/Copy';
import { Choice } from '../ui/Field';
import { PublicKeyField } from '../ui/PublicKeyField';

export interface OwnKey {
  public_key: string;
  unscoped: boolean;
}

interface Props {
  /** Null if the service holds the key. */
  value: OwnKey | null;
  onChange: (value: OwnKey | null) => void;
}

/** Who holds the key of a new group, and whether the group's permissions bind it. */
export function GroupKeyFields({ value, onChange }: Props) {
  return (
    <>
      <Choice
        label="Signing key"
        value={value ? 'tenant' : 'service'}
        onChange={(holder) => onChange(holder === 'tenant' ? (value ?? { public_key: '', unscoped: false }) : null)}
        options={[
          { value: 'service', label: 'Held by Penstock' },
          { value: 'tenant', label: 'My own key' },
        ]}
        help={
          value
            ? 'You keep the seed and sign user JWTs yourself. The key, and whether it is scoped, cannot be changed later.'
            : 'Penstock issues the credentials of this group.'
        }
      />
      {value ? (
        <>
          <PublicKeyField
            kind="account"
            label="Public signing key"
            value={value.public_key}
            onChange={(public_key) => onChange({ ...value, public_key })}
            help="This command saves a new seed and prints its public key."
          />
          <Command>nats auth nkey gen account --output signing.nk && nats auth nkey show signing.nk</Command>
          <Choice
            label="Scope"
            short
            value={value.unscoped ? 'unscoped' : 'scoped'}
            onChange={(scope) => onChange({ ...value, unscoped: scope === 'unscoped' })}
            options={[
              { value: 'scoped', label: 'Scoped' },
              { value: 'unscoped', label: 'Unscoped' },
            ]}
            help={
              value.unscoped
                ? 'Each JWT sets its own permissions, so whoever has the seed can read, write and delete all data in this account. Use it for a callout service that computes permissions.'
                : 'Every user gets the permissions below. A subject such as users.{{tag(id)}}.> is filled in from the JWT’s tags. The preset “Get replies in a private inbox” ties each user’s inbox to its id.'
            }
          />
        </>
      ) : null}
    </>
  );
}
