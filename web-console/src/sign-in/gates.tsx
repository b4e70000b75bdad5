import { type ComponentType, lazy, type ReactElement, Suspense } from 'react';

function onDemand<Props extends object>(load: () => Promise<ComponentType<Props>>): (props: Props) => ReactElement {
  const Page = lazy(async () => ({ default: await load() })) as ComponentType<Props>;
  return function OnDemand(props: Props): ReactElement {
    return (
      <Suspense>
        <Page {...props} />
      </Suspense>
    );
  };
}

// Pages that stand in place of a frame. Few sessions see them, so they stay out of the first load.
export const EnterCode = onDemand(async () => (await import('./EnterCode')).EnterCode);
export const Requirement = onDemand(async () => (await import('./Requirement')).Requirement);
export const AccountRequirement = onDemand(async () => (await import('./Requirement')).AccountRequirement);
export const OutsideSso = onDemand(async () => (await import('./Requirement')).OutsideSso);
