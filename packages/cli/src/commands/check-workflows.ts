import { checkWorkflows, type MessageBus, type WorkflowFinding, type WorkflowReport } from '@litebus/bus'
import type { Command } from 'commander'
import { loadExport } from '../load-export.ts'
import { json as toJson, plain, type Terminal } from '../terminal.ts'
import { UsageError } from '../usage-error.ts'

/** The number of jobs between two lines of progress. */
const progressStep = 1000

/** Adds the command that checks the jobs in flight against the workflows of a release. It reads no settings. */
export function addCheckWorkflowsCommand(
  program: Command,
  terminal: Terminal,
  onFailedCheck: () => void,
): void {
  program
    .command('check-workflows <module>')
    .description('check that the workflows of the bus that a module exports fit the jobs in flight')
    .action(async (module: string) => {
      const { json = false, ...others } = program.opts<{ readonly json?: boolean }>()
      // If such a flag were ignored, the command would pass for another database than the user has named.
      const flag = program.options.find((option) => option.attributeName() in others)?.long
      if (flag !== undefined)
        throw new UsageError(
          `expected no ${flag}, found it: the bus of the module has its own storage, service and keys`,
        )
      const bus = (await loadExport('bus', module)) as MessageBus
      let nextLineAt = 1
      const report = await checkWorkflows(bus, {
        onProgress(jobs) {
          if (!terminal.isInteractive || jobs < nextLineAt) return
          terminal.err(`Jobs so far: ${String(jobs)}`)
          nextLineAt = (Math.floor(jobs / progressStep) + 1) * progressStep
        },
      })
      terminal.out(json ? toJson(report) : textOf(report))
      if (!report.hasPassed) onFailedCheck()
    })
}

function textOf({ jobs, conflicts, unchecked, uncheckedWorkflows, findings }: WorkflowReport): string {
  const summary = [
    `Jobs: ${String(jobs)}, with conflicts: ${String(conflicts)}, unchecked: ${String(unchecked)}.`,
    ...uncheckedWorkflows.map((name) => `No job of ${plain(name)} that has begun could be checked.`),
  ]
  return [...findings.map(paragraphOf), summary.join('\n')].join('\n\n')
}

function paragraphOf({
  severity,
  contract,
  group,
  problem,
  remedy,
  count,
  deadLetters,
  ids,
}: WorkflowFinding): string {
  const workflow = group === 'default' ? contract : `${contract} in group ${group}`
  const dead = deadLetters === 0 ? '' : ` (dead letters: ${String(deadLetters)})`
  return [
    `${severity}: ${workflow}, jobs: ${String(count)}${dead}, such as ${String(ids[0])}`,
    `  ${problem}`,
    `  ${remedy}`,
  ]
    .map((line) => plain(line))
    .join('\n')
}
