import { useState } from 'react';
import { useStreamOffers } from './api';
import { useStreams } from '../api/queries';
import type { StreamOffer } from '../api/types';
import { useHere } from '../frame/here';
import { useDenied } from '../frame/permissions';
import { type SourceForm, sourceErrors } from './source-form';
import { bucketOf } from '../lib/stream-words';
import { Button } from '../ui/Button';
import { LinesField, More, PlainField, SelectField } from '../ui/FormFields';
import { SequenceField, TimeField } from '../ui/TypedFields';

interface Props {
  of: 'stream' | 'bucket';
  title: string;
  source: SourceForm;
  onChange: (source: SourceForm) => void;
  /** The form was sent, so every fault is shown. Before that, only those of fields that were left. */
  checked: boolean;
  onRemove?: () => void;
}

/** One origin: where it is, where to start, what to take and how to rename it. */
export function SourceFields({ of, title, source, onChange, checked, onRemove }: Props) {
  const [left, setLeft] = useState<readonly string[]>([]);
  const errors = sourceErrors(source);
  const field = (name: keyof SourceForm) => ({
    value: source[name],
    onChange: (value: string) => onChange({ ...source, [name]: value }),
    onBlur: () => setLeft([...left, name]),
    error: checked || left.includes(name) ? errors[name] : undefined,
  });
  const example = of === 'stream' ? 'orders.eu.>' : `$KV.${source.name || 'settings'}.eu.>`;
  const streams = useStreams(useHere().account.id).data?.data;
  const found = streams?.find(
    ({ name }) => name === source.name || (of === 'bucket' && bucketOf(name) === source.name),
  );
  const local = source.name !== '' && source.externalApi === '';
  const help =
    !local || !streams
      ? null
      : found
        ? RETENTION_HELP[found.retention]
        : `No such ${of} yet. Copying starts once it exists.`;
  return (
    <div className="source-box" role="group" aria-label={title}>
      <OriginAccount of={of} source={source} onChange={onChange}>
        <PlainField label={`Origin ${of}`} mono {...field('name')} help={help} />
      </OriginAccount>
      <PlainField label="Subject filter" mono subject optional placeholder={example} {...field('filter')} />
      <div className="pair">
        <SequenceField label="From sequence" optional placeholder="first message" {...field('startSeq')} />
        <TimeField label="From time" optional {...field('startTime')} />
      </div>
      <More
        title="Transforms, a consumer of your own"
        open={source.transforms + source.consumerName + source.consumerSubject !== ''}
      >
        <LinesField
          label="Subject transforms"
          placeholder={`${example} ${of === 'stream' ? 'eu.orders.>' : '$KV.copy.eu.>'}`}
          help="One filter a line, then a space and the new subject. Without one the subject stays."
          {...field('transforms')}
        />
        <div className="pair">
          <PlainField
            label="Consumer on the origin"
            mono
            optional
            help="With the ack policy flow_control."
            {...field('consumerName')}
          />
          <PlainField label="It delivers to" mono subject optional {...field('consumerSubject')} />
        </div>
      </More>
      {onRemove ? (
        <div>
          <Button size="compact" onClick={onRemove}>
            Remove {title.toLowerCase()}
          </Button>
        </div>
      ) : null}
    </div>
  );
}

const RETENTION_HELP = {
  limits: null,
  interest: 'An interest stream: it keeps each message until it is copied.',
  workqueue: 'A work queue: what is copied leaves it.',
};

const BY_PREFIX = 'prefix';

function OriginAccount({
  of,
  source,
  onChange,
  children,
}: Pick<Props, 'of' | 'source' | 'onChange'> & { children: React.ReactNode }) {
  const offers = useStreamOffers(useHere().account.id, useDenied('sharing:read') === null);
  const [byPrefix, setByPrefix] = useState(false);
  const nameOf = (offer: StreamOffer) => (of === 'bucket' ? bucketOf(offer.stream) : offer.stream);
  const shared = (offers.data ?? []).filter((offer) => offer.state === 'accepted' && nameOf(offer) !== null);
  const chosen = byPrefix ? undefined : shared.find((offer) => offer.external.api === source.externalApi);
  const where = chosen?.id ?? (byPrefix || source.externalApi ? BY_PREFIX : '');
  const choose = (next: string) => {
    const offer = shared.find(({ id }) => id === next);
    setByPrefix(next === BY_PREFIX);
    onChange({
      ...source,
      name: (offer && nameOf(offer)) ?? source.name,
      externalApi: offer?.external.api ?? '',
      externalDeliver: offer?.external.deliver ?? '',
    });
  };
  return (
    <div className="pair">
      <SelectField
        label="Origin is in"
        value={where}
        onChange={choose}
        options={[
          { value: '', label: 'This account' },
          ...shared.map((offer) => ({ value: offer.id, label: `${offer.exporter_name}: ${nameOf(offer)}` })),
          { value: BY_PREFIX, label: 'Another, by your own imports' },
        ]}
      />
      {children}
      {where === BY_PREFIX ? (
        <>
          <PlainField
            label="API prefix"
            mono
            placeholder="JS.shop.API"
            help="Where the import has the other account’s $JS.API."
            error={sourceErrors(source).externalApi}
            value={source.externalApi}
            onChange={(externalApi) => onChange({ ...source, externalApi })}
          />
          <PlainField
            label="Delivery prefix"
            mono
            optional
            placeholder="deliver.shop"
            value={source.externalDeliver}
            onChange={(externalDeliver) => onChange({ ...source, externalDeliver })}
          />
        </>
      ) : null}
    </div>
  );
}
