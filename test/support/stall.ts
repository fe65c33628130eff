/** Makes this process seem stalled for `ms`: both clocks jump while no timer fires. Returns the function that undoes it. */
export function stall(ms: number): () => void {
  const spies = [Date, performance].map((clock) => {
    const now = clock.now.bind(clock);
    return jest.spyOn(clock, 'now').mockImplementation(() => now() + ms);
  });
  return () => spies.forEach((spy) => spy.mockRestore());
}
