import type { Account, Stream, UpdateImpact } from '../api/types';
import type { DryRunState } from '../api/use-dry-run';
import { jetStream } from '../lib/account-words';
import { leftWords, levelOf, roomOf } from '../lib/capacity';
import { bytes } from '../lib/format';
import { type StreamForm, streamSentence, toConfig } from './stream-model';
import { CodeTabs, type CodeTab } from '../ui/Code';
import { LevelTube } from '../ui/LevelTube';
import { streamReadings } from './stream-form';
import { allRead } from '../lib/typed/reading';
import { ArchiveRows } from './ArchiveRows';
import { DryRunImpact } from './DryRunImpact';
import { FullStreamRows } from './FullStreamRows';

interface Props {
  form: StreamForm;
  account: Account | undefined;
  /** What the stream holds, if it exists. */
  state?: Stream['state'];
  dryRun: DryRunState<{ impact?: UpdateImpact }>;
  tabs: readonly CodeTab[];
}

/** What pressing the button will do, said in words, figures and code. */
export function StreamAside({ form, account, state, dryRun, tabs }: Props) {
  const config = toConfig(form);
  const size = config.max_bytes ?? -1;
  const archives = Boolean(config.archive_after ?? config.local_bytes);
  const read = allRead(streamReadings(form));
  const limit = account ? jetStream(account)[form.storage === 'file' ? 'storage_bytes' : 'memory_bytes'] : -1;
  const room = account && roomOf(account, form.storage === 'file' ? 'storage' : 'memory');
  return (
    <aside>
      <div className="label">What this will do</div>
      <p style={{ fontSize: 'var(--t-lg)', lineHeight: '24px', margin: '4px 0 14px' }} aria-live="polite">
        {streamSentence(form)}
      </p>
      <DryRunImpact dryRun={dryRun} things="messages">
        <table>
          <caption className="vh">Impact</caption>
          <tbody>
            <tr>
              <td className="ink2">Size limit</td>
              <td className="num">{!read ? '–' : size < 0 ? 'no limit of its own' : bytes(size)}</td>
            </tr>
            {room ? (
              <tr>
                <td className="ink2">{form.storage === 'file' ? 'Account storage now' : 'Account memory now'}</td>
                <td className="num">
                  {limit >= 0 ? (
                    <span className="line" style={{ justifyContent: 'flex-end' }}>
                      <span style={{ width: 74 }}>
                        <LevelTube {...levelOf(room)} />
                      </span>
                      {leftWords(room)}
                    </span>
                  ) : (
                    `${bytes(room.used)}, no limit`
                  )}
                </td>
              </tr>
            ) : null}
            {account && read && archives ? <ArchiveRows account={account} form={form} state={state} /> : null}
            {account && read && !archives ? <FullStreamRows org={account.organization_id} maxBytes={size} replicas={config.num_replicas ?? 1} storage={form.storage} accountLimit={limit} /> : null}
          </tbody>
        </table>
      </DryRunImpact>
      <CodeTabs tabs={read ? tabs : []} label="The same as code" />
    </aside>
  );
}
