/** Memoizes a function of an immutable object, for the object's lifetime. */
export function oncePer<Of extends object, Found>(work: (of: Of) => Found): (of: Of) => Found {
  const known = new WeakMap<Of, { readonly found: Found }>();
  return (of) => {
    let entry = known.get(of);
    if (entry === undefined) {
      entry = { found: work(of) };
      known.set(of, entry);
    }
    return entry.found;
  };
}
