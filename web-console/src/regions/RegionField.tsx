import { useEffect, useRef } from 'react';
import { useHere } from '../frame/here';
import { Locked, SelectField } from '../ui/FormFields';
import { useOpenRegions, useRegions } from './api';

interface Props {
  /** `placement.cluster`; empty for the home region. */
  value: string;
  onChange: (value: string) => void;
  editing: boolean;
  error?: React.ReactNode;
}

/** The region of a stream or bucket. An account in one region has nothing to choose. */
export function RegionField({ value, onChange, editing, error }: Props): React.ReactElement | null {
  const [home, ...others] = useOpenRegions(useHere().account.id);
  const regions = useRegions();
  const isDown = (name?: string): boolean => regions.some((one) => one.name === name && one.state === 'down');
  const substitute = !editing && value === '' && isDown(home) ? others.find((name) => !isDown(name)) : undefined;
  const suggested = useRef(false);
  useEffect(() => {
    if (substitute === undefined || suggested.current) return;
    suggested.current = true;
    onChange(substitute);
  }, [substitute, onChange]);
  if (home === undefined || (others.length === 0 && !error)) return null;
  if (editing) {
    const why = 'Fixed. To move a stream, mirror it to the other region and promote the mirror.';
    return <Locked label="Region" value={value || 'where it was made'} why={why} />;
  }
  const label = (name: string): string => (isDown(name) ? `${name}, unreachable` : name);
  return (
    <SelectField
      label="Region"
      mono
      value={value === home ? '' : value}
      onChange={onChange}
      options={[
        { value: '', label: `${label(home)} (home)` },
        ...others.map((name) => ({ value: name, label: label(name) })),
      ]}
      help="All replicas are there. Clients reach it from every region of the account."
      error={error}
    />
  );
}
