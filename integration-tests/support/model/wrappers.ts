/* What an instance puts around its storage and its calls. */
import type { BusOptions, BusStorage } from '@litebus/bus'
import { silentLogger, type Clock, type Logger } from '@litebus/core'
import { failedJob } from './jobs.ts'
import type { Journal } from './journal.ts'
import type { Release } from './releases.ts'

export function recordLeases(
  storage: BusStorage<unknown>,
  journal: Journal,
  clock: Clock,
): BusStorage<unknown> {
  const { inbox } = storage
  const lease: typeof inbox.lease = async (request) => {
    const span = { ...journal.begin(), startMs: clock.monotonic() }
    if (request.group === 'mail') journal.leaseCalls += 1
    const batch = await inbox.lease(request)
    // A reaction inherits the label of the failed message.
    const labels = batch.envelopes.map(({ message }) =>
      message.contractName === failedJob.name ? '' : (message.headers?.['label'] ?? ''),
    )
    const priorities = batch.envelopes.map(({ message }) => message.priority)
    const messageIds = batch.envelopes.map(({ message }) => message.originalId ?? message.id)
    const owner = `${request.owner}${request.except ? ' unhandled' : ''}`
    for (const [index, { attempt }] of batch.envelopes.entries())
      if (attempt > 1 && !journal.batches.some((one) => one.messageIds.includes(String(messageIds[index]))))
        journal.leasedUnseen.add(String(labels[index]))
    for (const {
      lease: { id },
      attempt,
    } of batch.envelopes)
      if (journal.lostClaims.has(id)) journal.lostClaims.set(id, journal.lostClaims.get(id) ?? attempt)
    if (labels.length > 0 && request.claim)
      journal.claims.push({ group: request.group ?? 'default', startMs: span.startMs, labels })
    if (labels.length > 0)
      journal.batches.push({ ...span, end: journal.step(), owner, labels, messageIds, priorities })
    return batch
  }
  return {
    ...storage,
    inbox: { ...inbox, lease },
    forService: (profile) => recordLeases(storage.forService(profile), journal, clock),
  }
}

export function recordWarnings(journal: Journal): Logger {
  return {
    ...silentLogger,
    warn: (text, fields = {}) => void journal.warnings.push({ text, fields, step: journal.step() }),
  }
}

/** Optional middleware only makes calls asynchronous. */
export function middlewareOf({
  middleware,
}: Release): Pick<BusOptions<unknown>, 'middleware' | 'sendMiddleware'> {
  const later = middleware
    ? [<T>(_: unknown, next: () => Promise<T>) => Promise.resolve().then(() => next())]
    : []
  return {
    middleware: later,
    sendMiddleware: [
      ...later,
      ({ options }, next) => {
        const key = /^(.*) conflict$/u.exec(options.headers?.['label'] ?? '')?.[1]
        return next(key === undefined ? {} : { idempotency: { key } })
      },
    ],
  }
}
