import { Table } from '@mantine/core';
import { useForm } from '@mantine/form';
import { useState } from 'react';
import { useAddToCounter, useCounters } from './api';
import type { Stream } from '../api/types';
import { useDenied } from '../frame/permissions';
import { textProps } from '../lib/form-input';
import { count } from '../lib/format';
import { keptProblem } from './schedule-form';
import { readIncrement } from '../lib/typed/count';
import { problemOf, required, valueOf } from '../lib/typed/reading';
import { Ago } from '../ui/Ago';
import { Button } from '../ui/Button';
import { noteDone } from '../ui/done-notes';
import { FormDialog } from '../ui/FormDialog';
import { TextField } from '../ui/FormFields';
import { Listing } from '../ui/Listing';
import { MoreRows } from '../ui/MoreRows';
import { Empty } from '../ui/states';
import { SubjectChip } from '../ui/SubjectChip';
import { IncrementField } from '../ui/TypedFields';
import { useSubjectFilter } from './use-subject-filter';

export function CountersTab({ stream }: { stream: Stream }) {
  const { filter, field } = useSubjectFilter(stream.subjects[0]);
  const counters = useCounters(stream, filter);
  const no = useDenied('messages:write');
  const [adding, setAdding] = useState(false);
  return (
    <div style={{ maxWidth: 760 }}>
      <div className="toolbar with-fields">
        {field}
        <Button
          className="to-end"
          blocked={no ?? (stream.subjects.length ? null : 'It has no subjects of its own.')}
          onClick={() => setAdding(true)}
        >
          Add to a counter
        </Button>
      </div>
      <Listing
        query={counters}
        what="counters"
        columns={['Subject', 'Total']}
        isEmpty={(rows) => rows.length === 0 && !counters.hasNextPage}
        empty={
          <Empty title={filter ? `No counter matches ${filter}` : 'No counter yet'} drawing={false}>
            <p className="ink2">A message with the header Nats-Incr adds its number to the total of its subject.</p>
          </Empty>
        }
      >
        {(rows) => (
          <>
            <Table aria-label={`Counters of ${stream.name}`}>
              <Table.Thead>
                <Table.Tr>
                  <Table.Th>Subject</Table.Th>
                  <Table.Th className="num">Total</Table.Th>
                  <Table.Th className="num from-desk">Changed</Table.Th>
                </Table.Tr>
              </Table.Thead>
              <Table.Tbody>
                {rows.map((counter) => (
                  <Table.Tr key={counter.subject}>
                    <Table.Td className="whole-subject">
                      <SubjectChip subject={counter.subject} />
                    </Table.Td>
                    <Table.Td className="num bold break wrap-words">{count(counter.value)}</Table.Td>
                    <Table.Td className="num ink3 from-desk">
                      <Ago time={counter.updated_at} />
                    </Table.Td>
                  </Table.Tr>
                ))}
              </Table.Tbody>
            </Table>
            <MoreRows pages={counters} />
          </>
        )}
      </Listing>
      {adding ? <AddDialog stream={stream} onClose={() => setAdding(false)} /> : null}
    </div>
  );
}

function AddDialog({ stream, onClose }: { stream: Stream; onClose: () => void }) {
  const add = useAddToCounter(stream);
  const form = useForm({
    initialValues: { subject: '', increment: '1' },
    validate: {
      subject: (subject) => keptProblem(subject, stream.subjects),
      increment: (text) => problemOf(required(readIncrement(text), 'A number is needed.')),
    },
  });
  const submit = form.onSubmit(({ subject, increment }) =>
    add.mutate(
      { subject, increment: valueOf(readIncrement(increment)) ?? '' },
      {
        onSuccess: (counter) => {
          noteDone(`${subject} is now ${count(counter.value)}.`);
          onClose();
        },
      },
    ),
  );
  return (
    <FormDialog
      opened
      onClose={onClose}
      title="Add to a counter"
      lead="A new counter starts at 0."
      act="Add to counter"
      call={add.call}
      onSubmit={submit}
    >
      <div className="pair">
        <TextField form={form} path="subject" label="Subject" mono subject />
        <IncrementField
          label="Add"
          placeholder=""
          help="A negative number subtracts."
          {...textProps(form, 'increment')}
        />
      </div>
    </FormDialog>
  );
}
