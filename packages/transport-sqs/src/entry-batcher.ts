import type { Clock } from '@litebus/core'
import type { Timer } from '@litebus/core/adapter'
import type { BatchAnswer } from './batch-answer.ts'
import { entryIds, maxEntries, type HeldEntry } from './calls.ts'
import { plainCode, readFault } from './errors.ts'

/** The result of one entry: `done`; `refused` (a retry would not help); or `failed` (a retry may help). */
export type EntryResult = 'done' | 'refused' | 'failed'

/** Sends entries together. */
export interface EntryBatcher {
  /** Never rejects. */
  add(entry: HeldEntry): Promise<EntryResult>
}

/** Dependencies and settings of a batcher. */
export interface EntryBatcherOptions {
  /** Sends up to ten entries. */
  readonly send: (entries: readonly HeldEntry[]) => Promise<BatchAnswer>
  /** How long an entry waits for others. */
  readonly lingerMs: number
  /** Clock for timers and timestamps. */
  readonly clock: Clock
}

interface Waiting {
  readonly entry: HeldEntry
  readonly answer: (result: EntryResult) => void
}

/** Fills requests with entries that come at about the same time. */
export function createEntryBatcher({ send, lingerMs, clock }: EntryBatcherOptions): EntryBatcher {
  let waiting: Waiting[] = []
  let timer: Timer | undefined

  const flush = (): void => {
    timer?.cancel()
    timer = undefined
    const batch = waiting
    waiting = []
    if (batch.length > 0) void request(batch)
  }
  const request = async (batch: readonly Waiting[]): Promise<void> => {
    const results = await sendEntries(
      send,
      batch.map(({ entry }) => entry),
    )
    batch.forEach(({ answer }, index) => {
      answer(results[index] ?? 'failed')
    })
  }
  return {
    add: (entry) =>
      new Promise((answer) => {
        waiting.push({ entry, answer })
        if (waiting.length >= maxEntries) flush()
        else timer ??= clock.schedule(lingerMs, flush)
      }),
  }
}

/** Sends up to ten entries and returns a result for each. */
export async function sendEntries(
  send: (entries: readonly HeldEntry[]) => Promise<BatchAnswer>,
  entries: readonly HeldEntry[],
): Promise<readonly EntryResult[]> {
  try {
    const { Successful = [], Failed = [] } = await send(entries)
    const results = entries.map((): EntryResult => 'failed')
    const mark = (id: string | undefined, result: EntryResult): void => {
      const index = entryIds.indexOf(id ?? '')
      if (index >= 0 && index < results.length) results[index] = result
    }
    for (const { Id } of Successful) mark(Id, 'done')
    for (const { Id, Code = '', SenderFault } of Failed)
      if (SenderFault === true && !isPassing(Code)) mark(Id, 'refused')
    return results
  } catch (error) {
    const { kind } = readFault(error)
    return entries.map(() => (kind === 'refused' ? 'refused' : 'failed'))
  }
}

function isPassing(code: string): boolean {
  return readFault({ name: plainCode(code) }).kind === 'throttled'
}
