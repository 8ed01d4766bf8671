import process from 'node:process'
import {
  checkWorkflows,
  type CheckWorkflowsOptions,
  type WorkflowFinding,
  type WorkflowReport,
} from '@litebus/bus'
import { Option, type Command } from 'commander'
import { divertOutput } from '../divert-output.ts'
import { withIdleBus } from '../load-bus.ts'
import { json as toJson, paragraph, type Terminal } from '../terminal.ts'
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
    .addOption(new Option('--strict', 'the default').hideHelp())
    .option('--middleware', 'run the middleware of the bus around each replay')
    .action(async (module: string, flags: Pick<CheckWorkflowsOptions, 'strict' | 'middleware'>) => {
      const { json = false, ...others } = program.opts<{ readonly json?: boolean }>()
      // If such a flag were ignored, the command would pass for another database than the user has named.
      const flag = program.options.find((option) => option.attributeName() in others)?.long
      if (flag !== undefined)
        throw new UsageError(
          `expected no ${flag}, found it: the bus of the module has its own storage, service and keys`,
        )
      const report = await checkModule(module, flags, terminal)
      terminal.out(json ? toJson(report) : textOf(report))
      if (!report.hasPassed) onFailedCheck()
    })
}

async function checkModule(
  module: string,
  flags: CheckWorkflowsOptions,
  terminal: Terminal,
): Promise<WorkflowReport> {
  using output = divertOutput()
  const onExit = (code: number): void => {
    if (code === 0) process.exitCode = 1
    output.bypass(() => {
      terminal.err(
        'expected the check to finish, found that the code of the application has ended the process',
      )
    })
  }
  process.on('exit', onExit)
  let nextLineAt = 1
  const onProgress = (jobs: number): void => {
    if (!terminal.isInteractive || jobs < nextLineAt) return
    output.bypass(() => {
      terminal.err(`Jobs so far: ${String(jobs)}`)
    })
    nextLineAt = (Math.floor(jobs / progressStep) + 1) * progressStep
  }
  try {
    return await withIdleBus(module, (bus) => {
      output.discard()
      return checkWorkflows(bus, { ...flags, onProgress })
    })
  } finally {
    process.off('exit', onExit)
  }
}

function textOf({ jobs, conflicts, unchecked, findings }: WorkflowReport): string {
  const summary = `Jobs: ${String(jobs)}, with conflicts: ${String(conflicts)}, unchecked: ${String(unchecked)}.`
  return [...findings.map(paragraphOf), summary].join('\n\n')
}

function paragraphOf(finding: WorkflowFinding): string {
  const { severity, contract, group, problem, remedy, count, deadLetters, ids } = finding
  const workflow = group === 'default' ? contract : `${contract} in group ${group}`
  const dead = deadLetters === 0 ? '' : ` (dead letters: ${String(deadLetters)})`
  const heading = `${severity}: ${workflow}, jobs: ${String(count)}${dead}, such as ${String(ids[0])}`
  return paragraph(heading, problem, remedy)
}
