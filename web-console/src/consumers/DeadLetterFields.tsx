import { Switch } from '@mantine/core';
import { useEffect } from 'react';
import { useSetUpDeadLetters } from '../dead-letters/api';
import { asApiError } from '../api/error';
import { useStream, useStreams } from '../api/queries';
import { useHere } from '../frame/here';
import { deadLetterSubject, type ConsumerFormApi } from './consumer-model';
import { streamTaking } from '../lib/stream-words';
import { useOpenRegions } from '../regions/api';
import { TextField } from '../ui/FormFields';

const DEFAULT_DELIVERIES = '5';

export function DeadLetterFields({ form }: { form: ConsumerFormApi }) {
  const { values } = form;
  const account = useHere().account.id;
  const streams = useStreams(account).data?.data ?? [];
  const [home, ...others] = useOpenRegions(account);
  const region = useStream(account, values.stream).data?.region ?? home ?? '';
  const plainRegion = streams.find((stream) => stream.name === 'DEAD_LETTERS')?.region ?? home;
  // As in the API: the home region has the plain names, unless a former home still holds them.
  const deadRegion = others.length > 0 && (region !== home || plainRegion !== home) ? region : '';
  useEffect(() => {
    if (values.deadRegion !== deadRegion) form.setFieldValue('deadRegion', deadRegion);
  }, [form, values.deadRegion, deadRegion]);
  const target = streamTaking(deadLetterSubject(values), streams);
  const turn = (on: boolean) => {
    form.setFieldValue('deadLetters', on);
    if (on && values.maxDeliver.trim() === '') form.setFieldValue('maxDeliver', DEFAULT_DELIVERIES);
  };
  return (
    <>
      <Switch
        label="Keep dead letters"
        description="A message that runs out of deliveries or is terminated is stored, to be looked at and redriven."
        withThumbIndicator={false}
        checked={values.deadLetters}
        onChange={(event) => turn(event.currentTarget.checked)}
      />
      {values.deadLetters ? (
        <TextField
          form={form}
          path="deadSubject"
          label="Dead-letter subject"
          mono
          subject
          optional
          placeholder={deadLetterSubject({ ...values, deadSubject: '' })}
          help={
            target
              ? `The stream ${target.name} takes it.`
              : `Saving makes the stream DEAD_LETTERS${deadRegion && `_${deadRegion.toUpperCase()}`}, or adds the subject to it.`
          }
        />
      ) : null}
    </>
  );
}

/**
 * Makes sure that a stream takes the dead letters of a saved consumer, and returns a sentence on the outcome. A failure
 * is not thrown: the consumer is saved, and its page offers the step again.
 */
export function useDeadLetterStream() {
  const setUp = useSetUpDeadLetters();
  return (path: { account: string; stream: string; consumer: string }) =>
    setUp.mutateAsync(path).then(
      (made) => ` Its dead letters are kept in ${made.dead_letter_stream}.`,
      (failure: unknown) => ` Its dead letters have no stream yet: ${asApiError(failure).message}`,
    );
}
