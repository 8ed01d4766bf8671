/* The child jobs of steps, for display. */
import type { JobRecord, MessageSummary, StepRecord } from '@litebus/core/adapter'
import { keepsWorkflowWaiting, readJobs, type ChildEnds } from '@litebus/processing/internal'
import { itemsOf } from '../inbox-reads.ts'
import type { Context } from '../options.ts'
import { parseStored } from './stored-value.ts'

const maxListed = { perStep: 10, inAll: 200 }

/** The children of one step. */
export interface Children {
  readonly unfinished: readonly string[]
  /** How many have ended without a result, in words. Empty if none has. */
  readonly losses: string
  readonly listed: readonly MessageSummary[]
}

interface Child {
  readonly id: string
  readonly state: string
}

/** The latest steps are the first to have their children listed. */
export async function readChildren(
  context: Context,
  steps: readonly StepRecord[],
): Promise<ReadonlyMap<StepRecord, Children>> {
  const parents = steps.filter(({ children }) => children !== undefined)
  const { jobs } = context.storage.inbox
  const open = parents.flatMap(({ endedAt, children = [] }) => (endedAt === undefined ? children : []))
  const rows = await readJobs(jobs, open)
  const families = await Promise.all(
    parents.map(async (step) => {
      const all = await childrenOf(context, step, rows)
      const rank = ({ state }: Child): number => ['unfinished', 'succeeded'].indexOf(state)
      return { step, all, first: all.toSorted((a, b) => rank(a) - rank(b)).slice(0, maxListed.perStep) }
    }),
  )
  const ids = families.flatMap(({ first }) => first.map(({ id }) => id)).slice(-maxListed.inAll)
  const messages = new Map((await itemsOf(context, 'inbox', ids)).map(({ message }) => [message.id, message]))
  return new Map(
    families.map(({ step, all, first }) => [
      step,
      {
        unfinished: all.filter(({ state }) => state === 'unfinished').map(({ id }) => id),
        losses:
          lossesOf(all) ||
          (step.hasFailures === true && step.endedAt !== undefined ? 'not all child jobs have a result' : ''),
        // In a store that reports no outcomes, the row of a cancelled child reads as succeeded.
        listed: first.flatMap(({ id, state }) => (state === 'cancelled' ? [] : (messages.get(id) ?? []))),
      },
    ]),
  )
}

/** A step that has ended shows what its workflow was told. Without the encryption key, the rows of its children tell instead. */
async function childrenOf(
  { cipher, storage }: Context,
  { children = [], value = '{}' }: StepRecord,
  open: ReadonlyMap<string, JobRecord | undefined>,
): Promise<Child[]> {
  const text = await cipher.decryptText('step', value, 'brief').catch(() => undefined)
  const { ends } = parseStored(text ?? '{}') as Partial<ChildEnds>
  const rows = text === undefined ? await readJobs(storage.inbox.jobs, children) : open
  return children.map((id, index) => {
    const [row, end] = [rows.get(id), ends?.[index]]
    if (row === undefined) return { id, state: end && 'state' in end ? end.state : 'succeeded' }
    return {
      id: row.id,
      state: keepsWorkflowWaiting(row) ? 'unfinished' : row.state === 'parked' ? 'failed' : row.state,
    }
  })
}

function lossesOf(all: readonly Child[]): string {
  const words = { failed: 'failed', cancelled: 'cancelled', noResult: 'without a result', unknown: 'purged' }
  return Object.entries(words)
    .flatMap(([wanted, word]) => {
      const { length } = all.filter(({ state }) => state === wanted)
      return length === 0 ? [] : `${String(length)} of ${String(all.length)} child jobs ${word}`
    })
    .join(', ')
}
