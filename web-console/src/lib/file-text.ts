/** A text file's content without its byte order mark, or null if it is neither UTF-8 nor marked UTF-16. */
export function fileText(data: Uint8Array): string | null {
  const mark = data.subarray(0, 2).join();
  const encoding = mark === '255,254' ? 'utf-16le' : mark === '254,255' ? 'utf-16be' : 'utf-8';
  try {
    const text = new TextDecoder(encoding, { fatal: true }).decode(data);
    return text.includes('\0') ? null : text.replace(/\r\n?/g, '\n');
  } catch {
    return null;
  }
}
