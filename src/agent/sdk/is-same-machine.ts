/** Old firmware byte-swaps the first three fields; Quorate accepts both forms. */
export function isSameMachine(id: string, uuid: string): boolean {
  const reported = id.toLowerCase();
  const own = uuid.toLowerCase();
  const turned = own
    .split('-')
    .map((field, n) => (n < 3 ? (field.match(/../g) ?? []).reverse().join('') : field));
  return reported === own || reported === turned.join('-');
}
