import { useNavigate, useParams, useSearch } from '@tanstack/react-router';
import { useState } from 'react';
import { type LiveMessage, subjectTail } from './api';
import { useTail } from '../api/use-tail';
import { useDenied } from '../frame/permissions';
import { emptyDraft } from './draft';
import { natsCommand } from '../lib/shell';
import { literalProblem } from '../lib/subject';
import type { MessageFilters } from './search';
import { Button } from '../ui/Button';
import { CopyButton } from '../ui/Copy';
import { PageHead, Section } from '../ui/Page';
import { FilterForm } from './FilterForm';
import { MessageSplit } from './MessageSplit';
import type { Publishing } from './PublishDialog';
import { RepublishButton } from './RepublishButton';
import { SendPanel } from './SendPanel';
import { TailStatus } from './TailStatus';

/** Publishes, requests and tails on any subject of the account. */
export function SubjectsPage() {
  const { account } = useParams({ from: '/accounts/$account/messages' });
  const search = useSearch({ from: '/accounts/$account/messages' });
  const navigate = useNavigate();
  const denied = useDenied('messages:read');
  const [sending, setSending] = useState<Publishing>({
    draft: emptyDraft(search.subject && !literalProblem(search.subject) ? search.subject : ''),
  });
  const go = (next: MessageFilters) =>
    void navigate({
      to: '/accounts/$account/messages',
      params: { account },
      search: next,
      replace: true,
      resetScroll: false,
    });
  const edit = (copy: Publishing) => {
    setSending(copy);
    window.scrollTo({ top: 0 });
  };

  return (
    <>
      <PageHead
        tab="Publish and watch"
        title="Publish and watch"
        facts={<span>On any subject, with or without a stream</span>}
      />
      <SendPanel account={account} what={sending} onChange={setSending} />
      <Section
        title="Live tail"
        end={
          <CopyButton
            className="copy-as"
            text={natsCommand('sub', [search.subject ?? '>'])}
            what="tail as a nats command"
          >
            Copy as command
          </CopyButton>
        }
      >
        <FilterForm
          filters={search}
          subjectExample=">"
          onApply={(filters) => (denied ? undefined : go({ ...filters, subject: filters.subject ?? '>' }))}
          submit={
            <Button type="submit" blocked={denied}>
              Watch
            </Button>
          }
          after={search.subject ? <Button onClick={() => go({})}>Stop</Button> : null}
        />
        {search.subject ? (
          <SubjectTail key={JSON.stringify(search)} account={account} filters={search} onEdit={edit} />
        ) : (
          <p className="ink2">
            Watch a subject to see what is published on it from now on. Replies, the deliveries of consumers and the
            broker’s own subjects are left out.
          </p>
        )}
      </Section>
    </>
  );
}

interface TailProps {
  account: string;
  filters: MessageFilters;
  onEdit: (copy: Publishing) => void;
}

function SubjectTail({ account, filters, onEdit }: TailProps) {
  const tail = useTail<LiveMessage>(subjectTail(account, filters));
  const [chosen, setChosen] = useState<string>();
  return (
    <>
      <TailStatus tail={tail} />
      {tail.rows.length ? (
        <MessageSplit
          account={account}
          stream={null}
          rows={tail.rows}
          newestFirst
          chosen={chosen}
          onChoose={setChosen}
          actions={(message) => <RepublishButton account={account} stream={null} message={message} onEdit={onEdit} />}
        />
      ) : (
        <p className="ink2">Nothing has come on {filters.subject} yet.</p>
      )}
    </>
  );
}
