import { InvalidOperationError, type Clock } from '@litebus/core'

/** A write locks the row, and a renewal skips locked rows. */
const pauseMs = 250

/** `reportProgress` of a context whose message is not a job. */
export function refuseProgress(): never {
  throw new InvalidOperationError(
    'expected the context of a job in a bus, found another value; declare the contract with defineJob',
  )
}

/** The progress of one run. */
interface ProgressWriter {
  /** Writes the first value at once, and then the latest one after each pause. */
  readonly report: (text: string) => void
  /** Resolves when the latest value is written. */
  flush(): Promise<void>
}

/** `write` must not reject. */
export function progressWriter(clock: Clock, write: (text: string) => Promise<void>): ProgressWriter {
  let latest: string | undefined
  let written: Promise<void> | undefined
  let isBusy = false
  const flush = async (): Promise<void> => {
    const text = latest
    latest = undefined
    if (text !== undefined) written = written?.then(() => write(text)) ?? write(text)
    await written
  }
  const next = (): void => {
    isBusy = latest !== undefined
    if (isBusy) void flush().then(() => clock.schedule(pauseMs, next).unref?.())
  }
  return {
    flush,
    report(text) {
      latest = text
      if (!isBusy) next()
    },
  }
}
