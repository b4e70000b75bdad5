import { LinesField } from '../ui/FormFields';
import { filterHint, readFilters } from './topics';

const LISTS = [
  { key: 'publish', label: 'May publish to' },
  { key: 'subscribe', label: 'May subscribe to' },
] as const;

type List = (typeof LISTS)[number]['key'];
export type TopicTexts = Record<List, string>;

export function readTopics(texts: TopicTexts): Record<List, string[]> {
  return { publish: readFilters(texts.publish), subscribe: readFilters(texts.subscribe) };
}

export function missingTopic(texts: TopicTexts): string | null {
  return Object.values(readTopics(texts)).flat().length === 0 ? 'Give at least one topic.' : null;
}

interface Props {
  texts: TopicTexts;
  /** The filters of the last request, to which `reasons` refer. */
  sent: Partial<Record<List, string[]>> | undefined;
  reasons: Partial<Record<string, string>>;
  onChange: (change: Partial<TopicTexts>) => void;
}

export function TopicFields({ texts, sent, reasons, onChange }: Props) {
  const errorOf = (key: List) =>
    reasons[key] ??
    sent?.[key]?.map((filter, i) => reasons[`${key}[${i}]`] && `${filter}: ${reasons[`${key}[${i}]`]}`).find(Boolean);
  return LISTS.map(({ key, label }) => (
    <LinesField
      key={key}
      label={label}
      value={texts[key]}
      onChange={(text) => onChange({ [key]: text })}
      help={
        filterHint(readFilters(texts[key])) ??
        'One topic on each line. + stands for one level, and # for the rest. Empty allows nothing.'
      }
      error={errorOf(key)}
    />
  ));
}
