import { type ReactNode, useId, useState } from 'react';
import { fileStem } from '../lib/shell';
import { Code, TabList } from '../ui/Code';
import { Command, CopyButton } from '../ui/Copy';
import { NewTabLink } from '../ui/help-links';
import { Note } from '../ui/states';
import { type Language, LANGUAGES, type Snippet, snippet } from './snippets';
import type { Offer } from './tasks';

interface Props {
  url: string;
  /** Without a user, the code names the one that the first credential gets. */
  user: string | undefined;
  /** Null while it is being read. */
  offer: Offer | null;
  /** Controls between the tabs and the code. */
  children?: ReactNode;
}

function Steps({ shown, creds, label }: { shown: Snippet; creds: string; label: string }) {
  const { install, texts, run, syntax } = shown;
  const first = (
    <>
      {run ? (
        <>
          Save as <span className="mono">{run.file}</span>, beside{' '}
        </>
      ) : (
        'Run in the folder of '
      )}
      <span className="mono break">{creds}</span>
    </>
  );
  return (
    <>
      <div className="label">Install once</div>
      <Command what="install commands">{install}</Command>
      {texts.map((text, i) => (
        <div key={i}>
          <div className="line" style={{ marginBottom: 6 }}>
            <span className="label">{i === 0 ? first : 'Then, in another terminal'}</span>
            <span className="to-end">
              <CopyButton text={text} what="code">
                Copy
              </CopyButton>
            </span>
          </div>
          <Code
            text={text}
            language={syntax}
            label={i === 0 ? label : `${label}, other terminal`}
            numbered={run !== null}
          />
        </div>
      ))}
      {run ? (
        <>
          <div className="label">Run</div>
          <Command what="run command">{run.command}</Command>
        </>
      ) : null}
    </>
  );
}

/** What to install, save and run for one task, with a tab for each language. */
export function ClientCode({ url, user = 'first-app', offer, children }: Props) {
  const id = useId();
  const [language, setLanguage] = useState<Language>('CLI');
  const login = { url, creds: `${fileStem(user)}.creds`, user: user.replace(/[^A-Za-z0-9_-]+/g, '-') };
  return (
    <>
      <TabList
        id={id}
        label="Language"
        names={LANGUAGES}
        chosen={language}
        onChoose={(name) => setLanguage(name as Language)}
      />
      <div
        role="tabpanel"
        id={`${id}-panel`}
        aria-labelledby={`${id}-${language}`}
        className="stack"
        style={{ marginTop: 10 }}
      >
        {children}
        {offer?.heading === null ? (
          <Note tone="held" title="There is no ready code for this.">
            {offer.reason}
          </Note>
        ) : offer ? (
          <Steps shown={snippet(language, offer, login)} creds={login.creds} label={`${language}, ${offer.heading}`} />
        ) : null}
        <p className="small">
          <NewTabLink href={`/help/examples/${language.toLowerCase()}`}>All {language} examples</NewTabLink>
        </p>
      </div>
    </>
  );
}
