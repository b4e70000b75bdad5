import type { UseFormReturnType } from '@mantine/form';
import type { ApiField } from '../api/field';
import { textProps } from '../lib/form-input';
import { controlsOf, pathOf, type TitledForm } from '../lib/titled-fields';
import { CheckField, LinesField, Locked, PlainField, SelectField } from './FormFields';
import { CountField, DurationField, SequenceField, SizeField } from './TypedFields';

interface Props<Values extends Record<string, unknown>> {
  form: UseFormReturnType<Values>;
  /** The stored values, when an existing object is edited. */
  editing: TitledForm | undefined;
}

function Control<Values extends Record<string, unknown>>({
  field,
  form,
  editing,
}: Props<Values> & { field: ApiField }) {
  const input = textProps(form, pathOf(field));
  const props = { ...input, value: input.value ?? '', label: field.title ?? field.name, help: field.description };
  const locked = editing && (field.change === 'never' || (field.change === 'one-way' && editing[pathOf(field)]));
  const fixed = locked ? 'Cannot be changed any more.' : undefined;
  if (field.type === 'flag') {
    return (
      <CheckField
        text={props.label}
        help={props.help}
        fixed={fixed}
        checked={props.value === 'true'}
        onChange={(on) => input.onChange(String(on))}
      />
    );
  }
  if (fixed) return <Locked label={props.label} value={props.value} why={fixed} />;
  if (field.values)
    return (
      <SelectField {...props} options={['', ...field.values].map((value) => ({ value, label: value || 'default' }))} />
    );
  if (field.type === 'list') return <LinesField {...props} placeholder="One on each line" />;
  if (field.type === 'number') return <CountField {...props} />;
  if (field.type === 'sequence') return <SequenceField {...props} />;
  if (field.type === 'size') return <SizeField {...props} unit="B" />;
  if (field.type === 'duration') return <DurationField {...props} unit="seconds" />;
  return <PlainField {...props} optional />;
}

/** The controls that are generated from the API document. */
export function TitledFields<Values extends Record<string, unknown>>({
  fields,
  ...rest
}: Props<Values> & { fields: readonly ApiField[] }) {
  if (fields.length === 0) return null;
  return (
    <div className="form-group">
      <h2>More settings</h2>
      <div>
        {fields.flatMap(controlsOf).map((field) => (
          <Control key={field.name} field={field} {...rest} />
        ))}
      </div>
    </div>
  );
}
