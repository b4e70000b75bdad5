import { type ReactElement, useState } from 'react';
import type { FormUnit } from '../lib/duration';
import { lifeDuration, lifeProblem } from '../lib/scopes';
import { Choice } from './Field';
import { DurationField } from './TypedFields';

/** The empty text stands for no choice yet. */
type Reason = '' | 'routine' | 'leak';

interface RotationChoice {
  fields: ReactElement;
  /** Why the rotation cannot go on yet. */
  blocked: string | null;
  /** The API's `overlap`, once nothing blocks. */
  overlap: string;
}

const REASONS = [
  { value: 'routine', label: 'Routine' },
  { value: 'leak', label: 'It may have leaked' },
] as const;

/**
 * Asks whether a rotation answers a leak, and otherwise for its overlap. Neither answer is a default.
 * `fate` is what happens to the old secret's clients.
 */
export function useRotationChoice(longestDays: number, fate: 'disconnected' | 'refused'): RotationChoice {
  const [reason, setReason] = useState<Reason>('');
  const [amount, setAmount] = useState('3');
  const [unit, setUnit] = useState<FormUnit>('days');
  const wrong = reason === 'routine' ? lifeProblem(amount, unit, longestDays) : null;
  const help = {
    '': 'A routine rotation gives clients time to change. After a leak, the old secret ends at once.',
    routine: undefined,
    leak: `The old secret ends at once. Clients that use it are ${fate}.`,
  };
  return {
    blocked: reason ? wrong : 'Choose why the secret is replaced.',
    overlap: reason === 'routine' && !wrong ? lifeDuration(amount, unit) : '0s',
    fields: (
      <>
        <Choice<Reason>
          short
          label="Reason"
          value={reason}
          options={REASONS}
          onChange={setReason}
          help={help[reason]}
        />
        {reason === 'routine' ? (
          <DurationField
            label="The old secret works for"
            placeholder=""
            value={amount}
            unit={unit}
            error={wrong}
            onChange={setAmount}
            onUnit={setUnit}
            help={`At most ${longestDays} days. Clients that still use it then are ${fate}.`}
          />
        ) : null}
      </>
    ),
  };
}
