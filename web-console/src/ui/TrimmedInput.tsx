import { useState } from 'react';

interface Props extends Omit<React.ComponentProps<'input'>, 'value' | 'onChange'> {
  value: string;
  onChange: (value: string) => void;
}

/** An input for a name, a subject or a key. Its owner gets the text without outer spaces, which stay until it is left. */
export function TrimmedInput({ value, onChange, onBlur, ...rest }: Props) {
  const [typed, setTyped] = useState(value);
  return (
    <input
      autoComplete="off"
      spellCheck={false}
      {...rest}
      value={typed.trim() === value ? typed : value}
      onChange={(event) => {
        setTyped(event.target.value);
        onChange(event.target.value.trim());
      }}
      onBlur={(event) => {
        setTyped(value);
        onBlur?.(event);
      }}
    />
  );
}
