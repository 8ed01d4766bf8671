/* `pnpm test [part…]`: runs the parts, and prints `N passed, N failed` alone on the last line. */
import { createResultsFolder, stagesOf } from './stages/plan.ts'
import { describeResult, describeSlowestFiles, summarize } from './stages/report.ts'
import { runStages } from './stages/run-stages.ts'
import { describeOtherParts, describeSelection, isQuick, readSelection } from './stages/selection.ts'

const parts = readSelection(process.argv.slice(2))
const folder = createResultsFolder()
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.once(signal, () => process.exit(1))

process.stdout.write(describeSelection(parts))
const results = await runStages(stagesOf(parts, folder), (text) => process.stdout.write(text))
if (results.some(({ failed }) => failed > 0)) process.exitCode = 1
const report = [
  ...(isQuick(parts) && process.env['CI'] === undefined ? [] : results.map(describeSlowestFiles)),
  describeOtherParts(parts),
  ...results.map(describeResult),
]
console.log(`\n${report.join('')}${summarize(results)}`)
