import { subjectHint } from '../lib/subject';
import { Button } from './Button';
import { StateMark } from './StateMark';

interface Props {
  subject: string;
  /** Gets the subjects that were probably meant. */
  onReplace: (subjects: string[]) => void;
  /** The field holds a list, so one subject may become several. */
  many?: boolean;
}

/** A warning below a field for a subject that looks like a slip, with a button that corrects it. */
export function SubjectHint({ subject, onReplace, many }: Props) {
  const hint = subjectHint(subject);
  if (!hint) return null;
  const offered = hint.instead.length === 1 || (many && hint.instead.length > 1);
  return (
    <span className="hint" role="status">
      <StateMark state="watch" size={14} hidden="Hint" />
      <span className="line wrap">
        <span className="break">{hint.text}</span>
        {offered ? (
          <Button size="compact" onClick={() => onReplace(hint.instead)}>
            Use {hint.instead.join(' and ')}
          </Button>
        ) : null}
      </span>
    </span>
  );
}

/** The hints for a list of subjects. `onChange` gets the whole corrected list. */
export function SubjectListHints({
  subjects,
  onChange,
}: {
  subjects: readonly string[];
  onChange: (subjects: string[]) => void;
}) {
  const replace = (subject: string, meant: string[]) =>
    onChange([...new Set(subjects.flatMap((other) => (other === subject ? meant : other)))]);
  return [...new Set(subjects)].map((subject) => (
    <SubjectHint key={subject} subject={subject} many onReplace={(meant) => replace(subject, meant)} />
  ));
}
