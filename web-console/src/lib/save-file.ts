/** Has the browser download an address. */
export function saveUrl(name: string, url: string): void {
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
}

/** Hands data to the browser as a download. */
export function saveFile(name: string, data: Blob): void {
  const url = URL.createObjectURL(data);
  saveUrl(name, url);
  URL.revokeObjectURL(url);
}
