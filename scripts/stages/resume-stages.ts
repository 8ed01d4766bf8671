import { existsSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { differences, fingerprintOf, readTree } from './fingerprints.ts'
import { describeResult } from './report.ts'
import { runStages, type Print } from './run-stages.ts'
import type { Stage } from './stage.ts'

const resume = 'run the same command again to resume'

/**
 * Runs stages one at a time until one fails, and skips those that have passed on the files that they cover.
 * Returns the reason why it stopped, or nothing if all stages have passed on the present files.
 */
export async function resumeStages(
  root: string,
  stages: readonly Stage[],
  print: Print,
): Promise<readonly string[]> {
  const passes = join(root, 'node_modules/.cache/passed-stages')
  mkdirSync(passes, { recursive: true })
  // Read once, because a later state of the sources would not be the one that was built.
  const tree = readTree(root)
  for (const stage of stages) {
    const fingerprint = fingerprintOf(stage, tree)
    const record = join(passes, fingerprint)
    // Git ignores the output of the build, so that no fingerprint shows whether it is still there.
    if (stage.name !== 'build' && existsSync(record)) {
      print(`skipped ${stage.name}: it has passed, and the files that it covers have not changed\n`)
      continue
    }
    const results = await runStages([stage], print)
    print(results.map(describeResult).join(''))
    if (results.some(({ failed }) => failed > 0))
      return [`expected the stage ${stage.name} to pass, it failed: fix it, and ${resume}`]
    const now = readTree(root)
    if (fingerprintOf(stage, now) === fingerprint) writeFileSync(record, `${stage.name}\n`)
    const changed = differences(tree, now)
    if (changed.length > 0)
      return [`expected no change during the stage ${stage.name}, found ${changed.join(', ')}: ${resume}`]
  }
  return []
}
