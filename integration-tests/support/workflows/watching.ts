import type { JobEvent } from '@litebus/bus'

/** Collects the events of a watch in the background, and applies them as a page would. */
export function follow(source: AsyncIterable<JobEvent<unknown>>) {
  const events: JobEvent<unknown>[] = []
  const ended = (async () => {
    for await (const event of source) events.push(event)
    return events
  })()
  ended.catch(() => undefined)
  return { events, ended, values: (step = '') => valuesOf(events, step) }
}

/** The values of a step since its last reset. */
export function valuesOf(events: readonly JobEvent<unknown>[], step = ''): unknown[] {
  const start = events.findLastIndex((event) => event.type === 'reset' && event.step === step) + 1
  return events
    .slice(start)
    .flatMap((event) => (event.type === 'output' && event.step === step ? event.values : []))
}

/** The states of the status events. */
export function statesOf(events: readonly JobEvent<unknown>[]): string[] {
  return events.flatMap((event) => (event.type === 'status' ? event.status.state : []))
}
