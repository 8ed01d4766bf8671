/* `pnpm test [stage…]`: builds, runs the stages, and prints `N passed, N failed` alone on the last line. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stagesOf } from './stages/plan.ts'
import { describeResult, summarize } from './stages/report.ts'
import { runStages } from './stages/run-stages.ts'
import { describeOtherParts, readSelection } from './stages/selection.ts'

const stages = readSelection(process.argv.slice(2))
const folder = mkdtempSync(join(tmpdir(), 'litebus-test-'))
process.once('exit', () => {
  rmSync(folder, { recursive: true, force: true })
})
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1))

const results = await runStages(stagesOf(stages, folder), (text) => process.stdout.write(text))
if (results.some(({ failed }) => failed > 0)) process.exitCode = 1
console.log(`\n${describeOtherParts(stages)}${results.map(describeResult).join('')}${summarize(results)}`)
