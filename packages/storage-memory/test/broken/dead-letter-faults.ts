import type { DeadLetterReader } from '@litebus/core/adapter'
import { without, type BrokenStore } from './broken-store.ts'

const changingReader =
  (change: (reader: DeadLetterReader) => Partial<DeadLetterReader>): BrokenStore['damage'] =>
  ({ deadLetters }) => ({ deadLetters: { ...deadLetters, ...change(deadLetters) } })

/** Stores with faults in the search for dead letters, and in the age of the keys that they block. */
export const deadLetterFaults: readonly BrokenStore[] = [
  {
    name: 'does not normalize error texts',
    damage: changingReader((reader) => ({
      count: async (...search) =>
        (await reader.count(...search)).map((group) => ({
          ...group,
          errors: group.errors.map((error) => ({ ...error, text: error.sample })),
        })),
    })),
    foundBy: [
      'dead-letter search: counts by cause, with the most frequent errors first',
      'dead-letter search: normalizes error texts as normalizeError does',
    ],
  },
  {
    name: 'reads the dead letters of all tenants',
    damage: changingReader((reader) => ({
      read: (search, options) => reader.read(without(search, 'tenants'), options),
    })),
    foundBy: ['dead-letter search: applies each filter to counts and records alike'],
  },
  {
    name: 'reads one page of dead letters, without their history',
    damage: changingReader((reader) => ({
      read: (search) => reader.read(search, { limit: 1000, history: false }),
    })),
    foundBy: [
      'dead-letter search: reads the size instead of the body, and earlier failures only on request',
      'dead-letter search: reads thousands in order, up to the limit',
    ],
  },
  {
    name: 'counts the age of blocked messages',
    damage: (store) => ({ statusCounts: () => store.statusCounts({ includeBlocked: true }) }),
    foundBy: ['administration: reports no age for the messages of a blocked key'],
  },
  {
    name: 'reports no age while any key is blocked',
    damage: (store) => ({
      async statusCounts(options) {
        const counts = await store.statusCounts(options)
        return counts.keysBlocked > 0 ? without(counts, 'oldestDueAgeMs') : counts
      },
    }),
    foundBy: [
      'administration: reports the age of a ready message beside a blocked key',
      'administration: reports the age of a once delayed message beside a blocked key',
    ],
  },
]
