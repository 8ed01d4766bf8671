/** Prevents an unhandled rejection if the value is a promise. */
export function ignoreRejection(
  value: unknown,
  onRejected: (error: unknown) => void = () => undefined,
): void {
  if (typeof value !== 'object' || value === null || !('then' in value)) return
  if (typeof value.then === 'function') (value as PromiseLike<unknown>).then(undefined, onRejected)
}
