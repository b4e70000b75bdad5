import { PlainField } from '../ui/FormFields';
import { SubjectListHints } from '../ui/SubjectHint';
import { type CollectForm, collectProblems, subjectsOf } from './words';

export function CollectFields({ form, onChange }: { form: CollectForm; onChange: (form: CollectForm) => void }) {
  const problems = collectProblems(form);
  const field = (name: keyof CollectForm) => ({
    value: form[name],
    error: problems[name],
    onChange: (value: string) => onChange({ ...form, [name]: value }),
  });
  return (
    <>
      <PlainField label="Stream at the edge" mono placeholder="SENSORS" {...field('edgeStream')} />
      <PlainField
        label="Subjects"
        placeholder="sensors.>, alarms.*"
        help="They stay off the link, so each message is stored once at the site and copied once."
        {...field('subjects')}
      />
      <SubjectListHints
        subjects={subjectsOf(form)}
        onChange={(meant) => onChange({ ...form, subjects: meant.join(', ') })}
      />
      <PlainField
        label="Destination stream"
        mono
        optional
        placeholder={form.edgeStream}
        help="It is created if it does not exist. Several sites can share one."
        {...field('stream')}
      />
    </>
  );
}
