import { expect, it } from 'vitest';
import { valueDiff } from './value-diff';

it('shows the changed field of JSON with all its digits', () => {
  expect(valueDiff('{"id":1541815603606036481,"n":1}', '{"id":1541815603606036482,"n":1}')).toContain(
    '-   "id": 1541815603606036481,\n+   "id": 1541815603606036482,',
  );
});

it('tells values apart that differ only in layout, and folds equal lines', () => {
  expect(valueDiff('{"a":1}', '{"a": 1}')).toBe('- {"a":1}\n+ {"a": 1}');
  expect(valueDiff('', 'new')).toBe('+ new');
  expect(valueDiff('same', 'same')).toBe('');
  expect(valueDiff(`${'x\n'.repeat(10)}a`, `${'x\n'.repeat(10)}b`)).toBe('  … 7 equal lines\n  x\n  x\n  x\n- a\n+ b');
});
