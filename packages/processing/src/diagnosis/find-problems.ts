/* The one list behind `doctor`, the gauge `litebus.problems` and the banner of the console. */
import type { Finding } from '@litebus/core/adapter'
import { findStalls } from './find-stalls.ts'
import { readSituation } from './situation.ts'
import { heldKeyProblems } from './held-keys.ts'
import { liveProblems } from './live-problems.ts'
import type { ProblemSource } from './problem-source.ts'
import { storedProblems } from './stored-problems.ts'

/** Runs the checks of one store, and returns the errors before the warnings. `skipsLive` leaves out {@link liveProblems}. */
export async function findProblems(
  source: ProblemSource,
  { skipsLive = false }: { readonly skipsLive?: boolean } = {},
): Promise<readonly Finding[]> {
  const { store, credentials } = source
  // If the instances cannot be read, `diagnose` finds out why.
  const users = new Set((await store.instances().catch(() => [])).flatMap(({ user }) => user ?? []))
  const findings = [...((await store.diagnose?.([...(credentials?.application ?? []), ...users])) ?? [])]
  try {
    const situation = await readSituation(source)
    if (!skipsLive)
      findings.push(...(await liveProblems(source, situation, await findStalls(store.work, situation))))
    findings.push(
      ...(await heldKeyProblems(store.work)),
      ...(await storedProblems(source, situation.instances)),
    )
  } catch (error) {
    if (!findings.some(({ severity }) => severity === 'error')) throw error
    findings.push({
      check: 'workers',
      severity: 'warning',
      problem: 'Workers, pooler, retention and queues could not be checked.',
      remedy: 'Fix the errors, then run the checks again.',
    })
  }
  return findings.sort((a, b) => a.severity.localeCompare(b.severity))
}
