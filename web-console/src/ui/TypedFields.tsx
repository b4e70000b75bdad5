import { useState } from 'react';
import { durationWords, FORM_UNITS, type FormUnit } from '../lib/duration';
import { count } from '../lib/format';
import { money } from '../lib/money';
import { usePrefs } from '../lib/prefs';
import { readCount, readIncrement, readPercent, readSequence } from '../lib/typed/count';
import { durationsWords, readDuration, readDurations } from '../lib/typed/duration';
import { readMoney } from '../lib/typed/money';
import { isPlain } from '../lib/typed/plain';
import { readRate } from '../lib/typed/rate';
import type { Reading } from '../lib/typed/reading';
import { readSize, SIZE_UNITS, type SizeUnit, sizeWords } from '../lib/typed/size';
import { readTime, timeWords } from '../lib/typed/time';
import { useNow } from '../lib/use-now';
import { Button } from './Button';
import { Field } from './Field';

interface Props {
  label: string;
  value: string;
  onChange: (value: string) => void;
  onBlur?: () => void;
  error?: React.ReactNode;
  help?: React.ReactNode;
  /** What an empty field means. */
  placeholder?: string;
  optional?: boolean;
}

interface UnitProps<Unit> {
  /** The unit of a number that is typed without one. */
  unit: Unit;
  onUnit?: (unit: Unit) => void;
}

interface TypedProps<T, Unit extends string> extends Props, Partial<UnitProps<Unit>> {
  reading: Reading<T>;
  words: (read: T) => string;
  units?: readonly Unit[];
  /** The text is words and numbers, so a phone shows its whole keyboard. */
  worded?: boolean;
  /** A bare number counts in a unit that the field does not show. */
  unitImplied?: boolean;
  /** The value depends on more than the text, such as the time zone. */
  alwaysExplained?: boolean;
}

/** A field whose text a parser reads. It explains a value that is not obvious, or asks which of two is meant. */
function TypedField<T, Unit extends string>(props: TypedProps<T, Unit>) {
  const { label, value, onChange, onBlur, help, placeholder = 'no limit', reading, unit, onUnit, units } = props;
  const [first] = useState({ value, unit });
  const untouched = value === first.value && unit === first.unit;
  const ownUnit = /\d\s*\p{L}+\s*$/u.test(value);
  const error =
    reading.state === 'ambiguous' ? (
      <>
        {reading.question}
        <span className="line wrap choices">
          {reading.choices.map((choice) => (
            <Button key={choice} size="compact" onClick={() => onChange(choice)}>
              {choice}
            </Button>
          ))}
        </span>
      </>
    ) : (
      props.error
    );
  const plain = !props.alwaysExplained && isPlain(value, units ? Boolean(onUnit) : !props.unitImplied);
  const understood = reading.state === 'value' && !plain && (!untouched || ownUnit) ? props.words(reading.value) : null;
  return (
    <Field
      label={label}
      optional={props.optional ?? false}
      error={error}
      help={help}
      understood={understood && understood !== value ? `Read as ${understood}` : null}
    >
      {(id, described) => (
        <span className={error ? 'input wrong' : 'input'}>
          <input
            id={id}
            inputMode={props.worded || ownUnit ? 'text' : 'decimal'}
            autoComplete="off"
            spellCheck={false}
            aria-describedby={described}
            aria-invalid={error ? true : undefined}
            placeholder={placeholder}
            value={value}
            onChange={(event) => onChange(event.target.value)}
            onBlur={onBlur}
          />
          {units && onUnit && !ownUnit ? (
            <select
              className="unit-select"
              aria-label={`Unit of ${label.toLowerCase()}`}
              value={unit}
              onChange={(event) => {
                onUnit(event.target.value as Unit);
                // The text has a new meaning, so the form drops the error that it holds for it.
                onChange(value);
              }}
            >
              {units.map((option) => (
                <option key={option}>{option}</option>
              ))}
            </select>
          ) : null}
        </span>
      )}
    </Field>
  );
}

export function SizeField(props: Props & UnitProps<SizeUnit>) {
  const reading = readSize(props.value, props.unit);
  return <TypedField {...props} reading={reading} words={sizeWords} units={SIZE_UNITS} worded={!props.onUnit} />;
}

export function DurationField(props: Props & UnitProps<FormUnit>) {
  const reading = readDuration(props.value, props.unit);
  return <TypedField {...props} reading={reading} words={durationWords} units={FORM_UNITS} />;
}

export function DurationsField(props: Props) {
  return <TypedField {...props} reading={readDurations(props.value)} words={durationsWords} worded unitImplied />;
}

export function CountField(props: Props) {
  return <TypedField {...props} reading={readCount(props.value)} words={count} />;
}

export function RateField({ size, ...props }: Props & { size: boolean }) {
  const words = (rate: number) => `${size ? sizeWords(rate) : count(rate)} a second`;
  return <TypedField {...props} reading={readRate(props.value, size)} words={words} worded unitImplied={size} />;
}

export function SequenceField(props: Props) {
  return <TypedField {...props} reading={readSequence(props.value)} words={count} />;
}

export function IncrementField(props: Props) {
  return <TypedField {...props} reading={readIncrement(props.value)} words={count} worded />;
}

export function PercentField(props: Props) {
  return <TypedField {...props} reading={readPercent(props.value)} words={(share) => `${share} %`} />;
}

export function MoneyField({ currency, ...props }: Props & { currency: string }) {
  const reading = readMoney(props.value, currency);
  const words = (amount: number) => money(amount, currency);
  return (
    <TypedField placeholder="" {...props} label={`${props.label} in ${currency}`} reading={reading} words={words} />
  );
}

export function TimeField({ placeholder = '2026-11-30 09:00', ...props }: Props) {
  const { zone } = usePrefs();
  const now = useNow(1_000);
  return (
    <TypedField
      help={`In ${zone === 'utc' ? 'UTC' : 'local time'} unless it names a zone.`}
      {...props}
      placeholder={placeholder}
      reading={readTime(props.value, { zone, now })}
      words={(iso) => timeWords(iso, zone)}
      worded
      alwaysExplained
    />
  );
}
