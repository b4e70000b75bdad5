import { Link } from '@tanstack/react-router';
import { Lexer, type MarkedToken, type Token, type Tokens } from 'marked';
import { createElement, Fragment, type ReactNode } from 'react';
import type { CodeLanguage } from '../lib/highlight';
import { Code } from '../ui/Code';
import { CopyButton } from '../ui/Copy';
import { NewTabLink } from '../ui/help-links';
import { headingId, nameOf, resolveLink } from './manual';

const LANGUAGES: Record<string, CodeLanguage> = {
  sh: 'shell',
  shell: 'shell',
  json: 'json',
  java: 'java',
  javascript: 'javascript',
  go: 'go',
  python: 'python',
  hcl: 'hcl',
  terraform: 'hcl',
};

interface Source {
  /** Relative links start from this path. */
  file: string;
  images?: ReadonlyMap<string, string>;
  /** The code blocks so far, which get numbered labels. */
  examples: number;
}

function link({ href, tokens }: Tokens.Link, source: Source): ReactNode {
  const text = render(tokens, source);
  if (/^(https?|mailto):/.test(href)) return <NewTabLink href={href}>{text}</NewTabLink>;
  const { file, hash } = resolveLink(source.file, href);
  const name = nameOf(file);
  if (name === null) return text;
  return (
    <Link to="/help/$" params={{ _splat: name }} hash={hash} activeOptions={{ exact: true, includeHash: true }}>
      {text}
    </Link>
  );
}

function table({ header, rows }: Tokens.Table, source: Source): ReactNode {
  const cells = (row: Tokens.TableCell[]) =>
    row.map((cell, key) => createElement(cell.header && cell.text ? 'th' : 'td', { key }, render(cell.tokens, source)));
  return (
    <div className="prose-table" tabIndex={0}>
      <table>
        <thead>
          <tr>{cells(header)}</tr>
        </thead>
        <tbody>
          {rows.map((row, i) => (
            <tr key={i}>{cells(row)}</tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** HTML stays text, except for the comments and anchors that the generator of the provider's pages writes. */
function html(text: string): ReactNode {
  const id = /^<a id="([^"]+)">/.exec(text)?.[1];
  if (id) return <span id={id} />;
  return text.startsWith('<!--') || text === '</a>' ? null : text;
}

function element(token: MarkedToken, source: Source): ReactNode {
  const children = () => ('tokens' in token && token.tokens ? render(token.tokens, source) : null);
  switch (token.type) {
    case 'heading':
      return createElement(`h${token.depth}`, { id: headingId(token.text) }, children());
    case 'paragraph':
      return <p>{children()}</p>;
    case 'strong':
    case 'em':
    case 'del':
    case 'blockquote':
    case 'br':
    case 'hr':
      return createElement(token.type, null, children());
    case 'list':
      return token.ordered ? (
        <ol start={token.start || 1}>{render(token.items, source)}</ol>
      ) : (
        <ul>{render(token.items, source)}</ul>
      );
    case 'list_item':
      return <li>{children()}</li>;
    case 'codespan':
      return <code>{token.text}</code>;
    case 'code': {
      const label = `example ${++source.examples}`;
      return (
        <div className="prose-example">
          <Code text={token.text} language={LANGUAGES[token.lang ?? ''] ?? 'text'} label={label} />
          <CopyButton text={token.text} what={label} />
        </div>
      );
    }
    case 'link':
      return link(token, source);
    case 'image':
      return <img src={source.images?.get(resolveLink(source.file, token.href).file)} alt={token.text} />;
    case 'table':
      return table(token, source);
    case 'html':
      return html(token.text);
    case 'text':
    case 'escape':
      return children() ?? token.text;
    default:
      return null;
  }
}

function render(tokens: readonly Token[], source: Source): ReactNode {
  return tokens.map((token, i) => <Fragment key={i}>{element(token as MarkedToken, source)}</Fragment>);
}

/** Markdown as React elements. No string is ever inserted as HTML. */
export function Markdown({ text, file = '', images }: { text?: string; file?: string; images?: Source['images'] }) {
  return text ? <div className="prose">{render(Lexer.lex(text), { file, images, examples: 0 })}</div> : null;
}
