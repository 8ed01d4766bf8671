/*
 * Remembers the jobs that have gone on although their workflow had changed. The instance announces them as findings,
 * which `litebus doctor` and the console show. Such a job usually succeeds, so nothing in the store reveals it.
 *
 * A job counts only as long as it has not called the stored step. An unchanged function calls that step late if it first
 * awaits something slow outside a step.
 */
import type { Clock } from '@litebus/core'
import type { Finding } from '@litebus/core/adapter'
import type { Change } from '../engine/replay.ts'

const maxChanges = 10
/** A job meets the change in each of its runs, so its id has to be kept in order to count it once. */
const maxIds = 1000
const maxNameLength = 100
/** How long a change is reported after the last run that has met it. */
const keepMs = 86_400_000

/** The changes that the runs of one store have met. */
export interface ChangeReports {
  /** Records that the job with this row id has gone on without calling a stored step. */
  readonly report: (contractName: string, id: string, change: Change) => void
  /** Records that the job has called a step, which it therefore no longer lacks. */
  readonly withdraw: (contractName: string, id: string, step: string) => void
  readonly findings: () => Finding[]
}

interface Entry extends Change {
  readonly contractName: string
  readonly ids: Set<string>
  seenAt: number
}

/** Creates the {@link ChangeReports} of one store. */
export function createChangeReports(clock: Clock): ChangeReports {
  const entries = new Map<string, Entry>()
  const forgetOld = (): void => {
    for (const [key, { seenAt }] of entries) if (clock.monotonic() - seenAt >= keepMs) entries.delete(key)
  }
  /**
   * Makes room for a change. If step names contain ids, each job has a change of its own. So the entry that has to go
   * is one of the workflow with the most entries, which could otherwise hide all other workflows.
   */
  const makeRoom = (): void => {
    const workflows = Map.groupBy(entries, ([, { contractName }]) => contractName)
    const [largest = []] = [...workflows.values()].sort((a, b) => b.length - a.length)
    const [key = ''] = largest.at(-1) ?? []
    entries.delete(key)
  }
  return {
    report(contractName, id, change) {
      forgetOld()
      const key = keyOf(contractName, change.step)
      const entry = entries.get(key) ?? { ...change, contractName, ids: new Set(), seenAt: 0 }
      entry.seenAt = clock.monotonic()
      if (entry.ids.size < maxIds) entry.ids.add(id)
      if (entries.set(key, entry).size > maxChanges) makeRoom()
    },
    withdraw(contractName, id, step) {
      if (entries.size === 0) return
      const key = keyOf(contractName, step)
      const ids = entries.get(key)?.ids
      if (ids?.delete(id) === true && ids.size === 0) entries.delete(key)
    },
    findings() {
      forgetOld()
      return [...entries.values()].map(findingOf)
    },
  }
}

function keyOf(contractName: string, step: string): string {
  return JSON.stringify([contractName, step])
}

function findingOf({ contractName, step, instead, ids }: Entry): Finding {
  const [first = ''] = ids
  const jobs =
    ids.size === 1
      ? `The job ${first} has`
      : `${ids.size === maxIds ? 'At least ' : ''}${String(ids.size)} jobs, such as ${first}, have`
  const other = instead === undefined ? '' : `, and called "${instead.slice(0, maxNameLength)}"`
  return {
    check: 'workers',
    severity: 'warning',
    problem: `The workflow ${contractName} has changed while jobs were in flight. ${jobs} gone on without the stored step "${step.slice(0, maxNameLength)}"${other}, so an effect may have repeated or come too late.`,
    remedy:
      'Pause the contract, and review the effects of these jobs; the log names each of them. Then deploy a function that keeps the former path for their context.revision.',
  }
}
