/** An age in its largest unit: `42s`, `5m`, `3h`, `2d`. */
export function relativeAge(at: string | null | undefined, now: number): string {
  const time = Date.parse(at ?? '');
  return Number.isNaN(time) ? '-' : duration(now - time);
}

export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) {
    return `${seconds}s`;
  }
  const minutes = Math.floor(seconds / 60);
  if (minutes < 120) {
    return `${minutes}m`;
  }
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours}h` : `${Math.floor(hours / 24)}d`;
}

export function bytes(count: number): string {
  if (count < 1024 ** 3) {
    return `${Math.ceil(count / 1024 ** 2)}Mi`;
  }
  const gib = count / 1024 ** 3;
  return `${Number.isInteger(gib) ? gib : gib.toFixed(1)}Gi`;
}
