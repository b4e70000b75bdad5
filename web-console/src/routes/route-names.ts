/**
 * The pages that create something are at `~new`, which is also a name that a client can give to a stream or consumer.
 * In an address, a name that starts with a tilde therefore has one more.
 */
export function nameToSegment(name: string): string {
  return name.startsWith('~') ? `~${name}` : name;
}

export function segmentToName(segment: string): string {
  return segment.startsWith('~~') ? segment.slice(1) : segment;
}
