import { InvalidOperationError, type Clock } from '@litebus/core'

/** A write locks the row, and a renewal skips locked rows. */
const pauseMs = 250

/** `reportProgress` of a context whose message is not a job. */
export function refuseProgress(): never {
  throw new InvalidOperationError(
    'expected the context of a job in a bus, found another value; declare the contract with defineJob',
  )
}

/** Writes the first value at once, and then the latest one after each pause. `write` must not reject. */
export function progressWriter(clock: Clock, write: (text: string) => Promise<void>): (text: string) => void {
  let latest: string | undefined
  let isBusy = false
  const flush = (): void => {
    isBusy = latest !== undefined
    if (latest !== undefined) void write(latest).then(() => clock.schedule(pauseMs, flush).unref?.())
    latest = undefined
  }
  return (text) => {
    latest = text
    if (!isBusy) flush()
  }
}
