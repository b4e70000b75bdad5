import { fireEvent, render, screen } from '@testing-library/react';
import { expect, it, vi } from 'vitest';
import { CollectFields } from '../edge-sites/CollectFields';
import { Appearance } from '../frame/Appearance';
import { SubjectInput } from '../streams/SubjectInput';

it('warns about a semicolon among the subjects of an edge site and corrects it', () => {
  const form = { edgeStream: 'TILL', subjects: 'till.>; refunds.*', stream: '' };
  const onChange = vi.fn();
  render(<CollectFields form={form} onChange={onChange} />, { wrapper: Appearance });
  fireEvent.click(screen.getByRole('button', { name: 'Use till.>' }));
  expect(onChange).toHaveBeenCalledWith({ ...form, subjects: 'till.>, refunds.*' });
});

it('separates tags and addresses at a semicolon', () => {
  const onChange = vi.fn();
  render(<SubjectInput id="tags" describedBy={undefined} subjects={[]} wrong={false} plain onChange={onChange} />);
  fireEvent.change(screen.getByRole('textbox'), { target: { value: 'az:a; ssd;fast ' } });
  expect(onChange).toHaveBeenCalledWith(['az:a', 'ssd', 'fast']);
});
