/** Replaces src/platform/ids with deterministic IDs in UUIDv7 form. */
let count = 0;

export function newId(): string {
  count += 1;
  return `00000000-0000-7000-8000-${count.toString(16).padStart(12, '0')}`;
}

export function startOver(): void {
  count = 0;
}
