import { Table } from '@mantine/core';
import { IconPlus } from '@tabler/icons-react';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import { useCancelSchedule, useSchedules } from './api';
import type { Schedule, Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { big, plural } from '../lib/format';
import { preview } from '../lib/payload';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Empty, Note } from '../ui/states';
import { SubjectChip } from '../ui/SubjectChip';
import { ScheduleDialog } from './ScheduleDialog';
import { useSubjectFilter } from './use-subject-filter';

export function SchedulesTab({ stream }: { stream: Stream }) {
  const { filter, field } = useSubjectFilter(stream.subjects[0]);
  const schedules = useSchedules(stream, filter);
  const no = useDenied('messages:write');
  const status = stream.status?.schedules;
  const [creating, setCreating] = useState(false);
  const [cancelling, setCancelling] = useState<Schedule | null>(null);
  return (
    <>
      <div className="toolbar with-fields">
        {field}
        <Button look="primary" className="to-end" blocked={no} onClick={() => setCreating(true)}>
          <IconPlus size={15} stroke={1.8} aria-hidden="true" />
          Create schedule
        </Button>
      </div>
      {status && status.failed !== '0' ? (
        <Note tone="watch" title={`The stream refused ${plural(big(status.failed), 'scheduled message')}.`}>
          {status.error}
        </Note>
      ) : null}
      <Listing
        query={schedules}
        what="schedules"
        columns={['Schedule', 'When', 'Target subject']}
        isEmpty={(rows) => rows.length === 0 && !schedules.hasNextPage}
        empty={
          <Empty title={filter ? `No schedule matches ${filter}` : 'No schedule yet'} drawing={false}>
            <p className="ink2">A schedule makes the stream publish a message later, once or again and again.</p>
          </Empty>
        }
      >
        {(rows) => (
          <>
            <Table aria-label={`Schedules of ${stream.name}`}>
              <Table.Thead>
                <Table.Tr>
                  <Table.Th>Schedule</Table.Th>
                  <Table.Th>When</Table.Th>
                  <Table.Th className="from-desk">Target subject</Table.Th>
                  <Table.Th className="from-wide">Payload</Table.Th>
                  <Table.Th className="num from-desk">Next</Table.Th>
                  <Table.Th>
                    <span className="vh">Actions</span>
                  </Table.Th>
                </Table.Tr>
              </Table.Thead>
              <Table.Tbody>
                {rows.map((schedule) => (
                  <Row
                    key={schedule.subject}
                    stream={stream}
                    schedule={schedule}
                    blocked={no}
                    onCancel={() => setCancelling(schedule)}
                  />
                ))}
              </Table.Tbody>
            </Table>
            <MoreRows pages={schedules} />
          </>
        )}
      </Listing>
      {creating ? <ScheduleDialog stream={stream} onClose={() => setCreating(false)} /> : null}
      {cancelling ? <CancelDialog stream={stream} schedule={cancelling} onClose={() => setCancelling(null)} /> : null}
    </>
  );
}

interface Props {
  stream: Stream;
  schedule: Schedule;
}

function Row({ stream, schedule, blocked, onCancel }: Props & { blocked: string | null; onCancel: () => void }) {
  return (
    <Table.Tr>
      <Table.Td>
        <div className="two-lines">
          <span className="resource">{schedule.subject}</span>
          <span className="only-phone tiny ink3 break">publishes on {schedule.target}</span>
        </div>
      </Table.Td>
      <Table.Td>
        <div className="two-lines">
          <span className="mono">{schedule.pattern}</span>
          {schedule.time_zone ? <span className="tiny ink3">{schedule.time_zone}</span> : null}
        </div>
      </Table.Td>
      <Table.Td className="from-desk">
        <Link
          to="/accounts/$account/streams/$stream"
          params={{ account: stream.account_id, stream: stream.name }}
          search={{ subject: schedule.target }}
          style={{ textDecoration: 'none' }}
        >
          <SubjectChip subject={schedule.target} short />
        </Link>
      </Table.Td>
      <Table.Td className="mono ink3 from-wide payload-cell">
        <div className="cut">{schedule.source ? `last of ${schedule.source}` : preview(schedule.payload)}</div>
      </Table.Td>
      <Table.Td className="num ink2 from-desk">{schedule.next_at ? <Ago time={schedule.next_at} /> : '–'}</Table.Td>
      <Table.Td className="num">
        <span className="line row-actions">
          <Button
            size="compact"
            look="danger"
            aria-label={`Cancel ${schedule.subject}`}
            blocked={blocked}
            onClick={onCancel}
          >
            Cancel
          </Button>
        </span>
      </Table.Td>
    </Table.Tr>
  );
}

function CancelDialog({ stream, schedule, onClose }: Props & { onClose: () => void }) {
  const cancel = useCancelSchedule(stream);
  const done = () => {
    noteDone(`Schedule ${schedule.subject} cancelled.`);
    onClose();
  };
  return (
    <FormDialog
      opened
      danger
      onClose={onClose}
      title={
        <>
          Cancel schedule <span className="mono break">{schedule.subject}</span>
        </>
      }
      act="Cancel schedule"
      back="Keep it"
      call={cancel.call}
      onSubmit={() => cancel.mutate(schedule.subject, { onSuccess: done })}
    >
      <p className="small break">It publishes nothing more on {schedule.target}. What it has published stays.</p>
    </FormDialog>
  );
}
