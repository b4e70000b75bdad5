import type { Account, SigningKeyGroup } from '../api/types';

type Template = SigningKeyGroup['template'];

/** The account's default permissions hold for a group whose template has no preset, no subject and no responses. */
export function followsDefaults({ publish, subscribe, responses, presets }: Template): boolean {
  return (
    !responses &&
    [presets, publish?.allow, publish?.deny, subscribe?.allow, subscribe?.deny].every((list) => !list?.length)
  );
}

/** The subjects that users of a group may and may not use. An empty `allow` is every subject. */
export function subjectRights(
  template: Template,
  defaults: Account['default_permissions'] | undefined,
  side: 'publish' | 'subscribe',
): { allow: readonly string[]; deny: readonly string[] } {
  const lists = followsDefaults(template) ? defaults?.[side] : template[side];
  return { allow: lists?.allow ?? [], deny: lists?.deny ?? [] };
}
