import { useState } from 'react';
import { subjectProblem } from '../lib/subject';
import { useDebounced } from '../lib/use-debounced';
import { PlainField } from '../ui/FormFields';

/** The field above a list of subjects, and the filter to ask the broker for. */
export function useSubjectFilter(placeholder: string | undefined) {
  const [text, setText] = useState('');
  const settled = useDebounced(text, 400);
  const problem = settled ? subjectProblem(settled) : null;
  const field = (
    <div className="grow" style={{ maxWidth: 360 }}>
      <PlainField
        label="Subject filter"
        mono
        subject
        value={text}
        onChange={setText}
        error={problem}
        placeholder={placeholder ?? '>'}
      />
    </div>
  );
  return { filter: problem ? '' : settled, field };
}
