/** Reads typed hours as seconds. Undefined if the text is no number, because an emptied field is not 0. */
export function soakSecondsIn(hours: string): number | undefined {
  const text = hours.trim().replace(',', '.');
  return /^(\d+\.?\d*|\.\d+)$/.test(text) ? Math.round(Number(text) * 3600) : undefined;
}
