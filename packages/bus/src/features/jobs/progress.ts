import { InvalidOperationError, type Clock, type HandlerContext } from '@litebus/core'
import { encodeProgress } from './values.ts'

/** The key under which the context of a job's handler has its {@link progressWriter}. */
export const progressKey: unique symbol = Symbol.for('litebus.progress')

/** A write locks the row, and a renewal skips locked rows. */
const pauseMs = 250

/**
 * Sets the progress of the running job to a JSON value of up to 1 KiB. The latest value is written in the background, at
 * most four times a second, and outside the handler's transaction.
 *
 * @throws PayloadError for an invalid value.
 * @throws InvalidOperationError outside the handler of a job.
 */
export function reportProgress(context: HandlerContext, progress: unknown): void {
  const write = (Object(context) as { readonly [progressKey]?: (text: string) => void })[progressKey]
  if (write === undefined)
    throw new InvalidOperationError(
      'expected the context of a job in a bus, found another value; declare the contract with defineJob',
    )
  write(encodeProgress(progress))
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
