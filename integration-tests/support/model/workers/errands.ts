/* The handlers of a service with `errands`, which have retry options and a retention of their own. */
import { once } from 'node:events'
import { sendBatch, type GroupOptions } from '@litebus/bus'
import { defineContract, defineHandler, defineTransactionalHandler, type MessageHandler } from '@litebus/core'
import type { Environment, Host } from '../environment.ts'
import { errands, type Errand } from '../history.ts'
import type { Release } from '../releases.ts'
import { errandLimits, type ErrandRun } from './journal.ts'

export const errandGroup = 'errands'
const { patientDelayMs, lenientAttempts, lenientDelayMs, retentionMs } = errandLimits
const crowd = 5

/** How many are sent at once, and how often each times out. */
const kinds: Record<Errand, { count: number; timeouts: number; options?: Partial<MessageHandler<string>> }> =
  {
    patient: {
      count: 1,
      timeouts: 1,
      options: { backoff: { kind: 'fixed', initialDelayMs: patientDelayMs } },
    },
    lenient: {
      count: crowd,
      timeouts: 4,
      options: { maxAttempts: lenientAttempts, backoff: { initialDelayMs: lenientDelayMs, jitter: 'none' } },
    },
    strict: { count: crowd, timeouts: 1, options: { maxAttempts: 1 } },
    quick: { count: 3, timeouts: 0 },
    stuck: { count: 1, timeouts: 0 },
    endless: { count: 1, timeouts: 0 },
  }
const contractOf = (name: Errand) => defineContract<string>({ name, version: 1 })

export function errandPartsOf(release: Release, { journal, world }: Environment) {
  if (!release.errands) return { handlers: [], groups: {} }
  const { workers } = journal
  const groups: Record<string, GroupOptions<unknown>> = { [errandGroup]: { retention: { retentionMs } } }
  const handlers = errands.map((kind) =>
    (kind === 'stuck' ? (defineTransactionalHandler as typeof defineHandler) : defineHandler)({
      ...kinds[kind].options,
      contract: contractOf(kind),
      group: errandGroup,
      async handle(_, { messageId, attempt, signal }) {
        const run: ErrandRun = {
          kind,
          messageId,
          attempt,
          step: journal.step(),
          timeMs: world.clock.monotonic(),
        }
        workers.errands.push(run)
        if (workers.errands.filter((one) => one.messageId === messageId).length <= kinds[kind].timeouts)
          throw new DOMException('scripted', 'TimeoutError')
        if (!['endless', 'stuck'].includes(kind) || !workers.isShortLived) return
        await once(signal, 'abort')
        run.isAborted = true
        if (kind === 'stuck') await new Promise(() => undefined)
        signal.throwIfAborted()
      },
    }),
  )
  return { handlers, groups }
}

export async function sendErrands({ bus }: Host, kind: Errand): Promise<void> {
  await sendBatch(
    bus,
    contractOf(kind),
    Array.from({ length: kinds[kind].count }, () => ({ message: '' })),
  )
}
