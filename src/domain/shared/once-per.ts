/** Memoizes a function of an immutable object, for the object's lifetime. */
export function oncePer<Of extends object, Found extends object>(work: (of: Of) => Found): (of: Of) => Found {
  const known = new WeakMap<Of, Found>();
  return (of) => {
    let found = known.get(of);
    if (found === undefined) {
      found = work(of);
      known.set(of, found);
    }
    return found;
  };
}
