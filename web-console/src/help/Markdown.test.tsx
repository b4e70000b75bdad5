import { render } from '@testing-library/react';
import { expect, it } from 'vitest';
import { Markdown } from './Markdown';

const html = (text: string) => render(<Markdown text={text} />).container.firstElementChild?.innerHTML;

it.each([
  ['## Two words', '<h2 id="two-words">Two words</h2>'],
  ['**a** *b* `c`', '<p><strong>a</strong> <em>b</em> <code>c</code></p>'],
  ['3. a', '<ol start="3"><li>a</li></ol>'],
  ['|a|\n|-|\n|b|', '<thead><tr><th>a</th></tr></thead><tbody><tr><td>b</td></tr></tbody>'],
  ['a <b>c</b><!-- d -->', '<p>a &lt;b&gt;c&lt;/b&gt;</p>'],
  ['[a](javascript:void)', '<p>a</p>'],
])('renders %j', (text, expected) => {
  expect(html(text)).toContain(expected);
});
