import { IconSearch } from '@tabler/icons-react';
import { useState } from 'react';
import type { MessageFilters } from './search';
import { subjectHint, subjectProblem } from '../lib/subject';
import { Views } from '../ui/Field';
import { StateMark } from '../ui/StateMark';
import { TrimmedInput } from '../ui/TrimmedInput';
import './messages.css';

interface Props {
  filters: MessageFilters;
  subjectExample: string;
  onApply: (filters: MessageFilters) => void;
  /** What Enter in a field does, as a button. */
  submit?: React.ReactNode;
  before?: React.ReactNode;
  after?: React.ReactNode;
  searchRef?: React.Ref<HTMLInputElement>;
  /** What is wrong with a field of `before`. */
  problem?: string | undefined;
}

/** The text of a field, which starts anew when the address changes. */
export function useTyped(inAddress: string): [string, (text: string) => void] {
  const [state, setState] = useState({ inAddress, text: inAddress });
  if (state.inAddress !== inAddress) setState({ inAddress, text: inAddress });
  return [state.text, (text) => setState({ inAddress, text })];
}

/** Chooses messages by subject, and by a text or an expression. */
export function FilterForm({ filters, subjectExample, onApply, submit, before, after, searchRef, problem }: Props) {
  const [subject, setSubject] = useTyped(filters.subject ?? '');
  const [text, setText] = useTyped(filters.q ?? '');
  const [mode, setMode] = useTyped(filters.cel ? 'cel' : 'text');
  const subjectWrong = subject ? subjectProblem(subject) : null;
  const slip = subjectWrong ? null : subjectHint(subject);
  const apply = (cel = mode === 'cel') => {
    if (!subjectWrong) onApply({ subject: subject || undefined, q: text.trim() || undefined, cel: cel || undefined });
  };

  return (
    <>
      <div className="toolbar message-bar">
        {before}
        <form
          onSubmit={(event) => {
            event.preventDefault();
            apply();
          }}
        >
          <label className={subjectWrong ? 'input mono subject-box wrong' : 'input mono subject-box'}>
            <span className="vh">Only these subjects</span>
            <TrimmedInput
              value={subject}
              placeholder={subjectExample}
              aria-invalid={subjectWrong ? true : undefined}
              onChange={setSubject}
              onBlur={() => (submit || subject === (filters.subject ?? '') ? undefined : apply())}
            />
          </label>
          <div className="search-box">
            <label className="input mono">
              <IconSearch size={15} stroke={1.6} aria-hidden="true" />
              <span className="vh">Search messages</span>
              <input
                ref={searchRef}
                value={text}
                autoComplete="off"
                spellCheck={false}
                placeholder={
                  mode === 'cel' ? 'json.total > 100 && headers["X-Shop"] == "eu"' : 'Search payloads and headers'
                }
                onChange={(event) => setText(event.target.value)}
              />
            </label>
            <Views
              label="Search by"
              value={mode}
              options={[
                { value: 'text', label: 'Text' },
                { value: 'cel', label: 'CEL' },
              ]}
              onChange={(next) => {
                setMode(next);
                if (filters.q) apply(next === 'cel');
              }}
            />
          </div>
          {submit ?? <button type="submit" hidden aria-hidden="true" tabIndex={-1} />}
        </form>
        {after}
      </div>
      {(problem ?? subjectWrong) ? (
        <p className="error-line" role="alert" style={{ marginBottom: 8 }}>
          {problem ?? subjectWrong}
        </p>
      ) : slip ? (
        <p className="finding small ink2" role="status">
          <StateMark state="watch" size={14} hidden="Hint" />
          {slip.text}
        </p>
      ) : mode === 'cel' ? (
        <p className="tiny ink3">
          An expression sees <span className="mono">json, text, headers, subject, seq, size</span> and{' '}
          <span className="mono">time</span>. Enter runs it.
        </p>
      ) : null}
    </>
  );
}
