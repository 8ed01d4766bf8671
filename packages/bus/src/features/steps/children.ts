import type { MessageContract } from '@litebus/core'
import type { JobRecord } from '@litebus/core/adapter'
import { decodeResult, isUnfinished, type Cipher } from '@litebus/core/internal'
import type { ChildOutcome } from './types.ts'

/** With the largest results, one read has 16 MB. */
const childrenPerRead = 250

/** What steps need of the jobs of their bus. */
export interface ChildJobs {
  /** @throws ArgumentError unless the contract is a job of this service. */
  expectJob(contract: MessageContract<unknown>): void
  read(ids: readonly string[]): Promise<ReadonlyMap<string, JobRecord | undefined>>
  statusOf(
    contract: MessageContract<unknown>,
    record: JobRecord | undefined,
  ): Promise<{ readonly state: string }>
}

/** The end of a child, copied because its row can expire first. A result keeps its text and version, for `upcastResult`. */
type End = { readonly text: string; readonly version: number | undefined } | { readonly state: string }

/** The value of a step with children. `null` stands for an unfinished one. */
export interface Family {
  readonly contract: string
  readonly ends: (End | null)[]
}

export function hasResult(end: End | null | undefined): end is Extract<End, { text: string }> {
  return end != null && 'text' in end
}

interface Reader {
  readonly jobs: ChildJobs
  readonly cipher: Cipher
  /** Gets the length of the new results so far, and throws if that is too much. */
  readonly onRead: (length: number) => void
}

/** Updates the ends of the children without a result: a failed one may have been redriven. */
export async function readEnds(
  { jobs, cipher, onRead }: Reader,
  contract: MessageContract<unknown>,
  ids: readonly string[],
  ends: Family['ends'],
): Promise<void> {
  const open = [...ids.entries()].filter(([index]) => !hasResult(ends[index]))
  let length = 0
  while (open.length > 0) {
    const some = open.splice(0, childrenPerRead)
    const records = await jobs.read(some.map(([, id]) => id))
    for (const [index, id] of some) {
      const record = records.get(id)
      if (record === undefined) ends[index] ??= { state: 'unknown' }
      else if (isUnfinished(record)) ends[index] = null
      else if (record.result === undefined) ends[index] = await jobs.statusOf(contract, record)
      else {
        const text = await cipher.decryptText('result', record.result, 'brief')
        ends[index] = { text, version: record.resultVersion }
        length += text.length
      }
    }
    onRead(length)
  }
}

/** Decodes the ends of children that have all ended. */
export async function outcomesOf(
  contract: MessageContract<unknown>,
  ids: readonly string[],
  ends: Family['ends'],
): Promise<ChildOutcome<unknown>[]> {
  const outcomes: ChildOutcome<unknown>[] = []
  for (const [index, id] of ids.entries()) {
    const end = ends[index]
    outcomes.push(
      hasResult(end)
        ? { id, state: 'succeeded', result: await decodeResult(contract, end.text, end.version) }
        : ({ id, ...end } as ChildOutcome<unknown>),
    )
  }
  return outcomes
}
