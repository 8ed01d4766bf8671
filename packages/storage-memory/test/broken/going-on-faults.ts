import { boundedDelayMs } from '@litebus/core/internal'
import type { SettleOutcome } from '@litebus/core/adapter'
import { noted, without, type BrokenStore } from './broken-store.ts'

/** Stores that stall, or fail to report what they did. */
export const goingOnFaults: readonly BrokenStore[] = [
  {
    name: 'keeps the key lock of a producer that aborted',
    damage: (store, shared) => ({
      append(messages, options) {
        const isLost = noted<string>(shared, 'turn')
        if (isLost.has('lost')) return Promise.reject(new Error('it is still the turn of somebody else'))
        return store.append(messages, options).catch((error: unknown) => {
          isLost.add('lost')
          throw error
        })
      },
    }),
    foundBy: ['ordering: keeps no key for a producer that rolled back while it waited for its turn'],
  },
  {
    name: 'never makes a message due whose delay is not a number',
    damage: (store) => ({
      settle: (outcomes, options) =>
        store.settle(
          outcomes.map((outcome): SettleOutcome =>
            outcome.kind === 'retry' && Number.isNaN(outcome.delayMs)
              ? { ...outcome, delayMs: boundedDelayMs(Number.POSITIVE_INFINITY) }
              : outcome,
          ),
          options,
        ),
    }),
    foundBy: ['settle: takes a delay that is no number for none, and goes on leasing'],
  },
  {
    name: 'parks without reporting it',
    damage: (store) => ({ lease: async (request) => ({ ...(await store.lease(request)), parked: 0 }) }),
    foundBy: ['suspects: tells of what a lease call parked also when it goes on to a suspect'],
  },
  {
    name: 'looks empty while a suspect runs alone',
    damage: (store) => ({ lease: async (request) => without(await store.lease(request), 'withheld') }),
    foundBy: [
      'suspects: says that it withholds messages while a suspect runs alone or waits, and that an empty store does not',
    ],
  },
  {
    name: 'treats null options as absent',
    damage: (store) => ({
      requeue: (filter, options) => store.requeue(filter, options ?? {}),
    }),
    foundBy: ['administration: refuses arguments that are missing, and lists of nothing'],
  },
]
