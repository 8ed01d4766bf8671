import { silentLogger } from '@litebus/core'
import {
  createServiceOperations,
  type Replay,
  type ReplayFilter,
  type ReplayOperations,
  type ReplayPlan,
} from '@litebus/operations'
import { Option, type Command } from 'commander'
import { openStorage } from '../connections.ts'
import { timeOf } from '../operations/invocation.ts'
import { actorOf } from '../operations/workers.ts'
import { atLeast, seconds, several } from '../option-parsers.ts'
import type { Settings } from '../settings.ts'
import { json as toJson, type Terminal } from '../terminal.ts'
import { dateOf } from '../times.ts'
import { UsageError } from '../usage-error.ts'

interface Flags {
  readonly stream?: readonly string[]
  readonly contract?: readonly string[]
  readonly from?: string
  readonly before?: string
  readonly dryRun?: boolean
  readonly rate?: number
  readonly watch?: number
  readonly approver?: string
  readonly reason?: string
  readonly resume?: string
}

const progressIntervalMs = 5000

/** Adds the command `replay`. */
export function addReplayCommand(
  program: Command,
  terminal: Terminal,
  withSettings: (work: (settings: Settings, json: boolean) => Promise<boolean>) => Promise<void>,
): void {
  program
    .command('replay')
    .description('publish retained messages of the outbox again, under their ids')
    .addOption(several('--stream <name>', 'only the events of these streams'))
    .addOption(several('--contract <name>', 'only these contracts; commands are replayed only if named here'))
    .option('--from <time>', 'stored since this time, or age such as 1h')
    .option('--before <time>', 'stored before this time, or age such as 7d')
    .option('--dry-run', 'show what would happen and change nothing')
    .addOption(atLeast(1, '--rate <n>', 'maximum messages per second, unlimited by default'))
    .addOption(seconds('--watch <seconds>', 'how long to wait while nothing is published, 120 by default'))
    .option('--approver <name>', 'who requests it, $USER by default')
    .option('--reason <text>', 'the reason, for the audit log')
    .addOption(
      new Option('--resume <id>', 'resume an interrupted replay').conflicts([
        'stream',
        'contract',
        'from',
        'before',
        'dryRun',
      ]),
    )
    .action((flags: Flags) =>
      withSettings(async (settings, json) => {
        await using storage = openStorage(settings)
        const operations = createServiceOperations({ storage, logger: silentLogger })
        if (flags.dryRun === true) {
          const plan = await operations.planReplay(filterOf(flags))
          terminal.out(json ? toJson(plan) : describePlan(plan))
          return true
        }
        const replay = await execute(operations, terminal, flags)
        terminal.out(json ? toJson(replay) : describeProgress(replay))
        if (replay.blocked > 0)
          terminal.err(
            'Blocked messages are published after a redrive: litebus dead-letters groups --place outbox',
          )
        if (!replay.isFinished)
          terminal.err(
            `Nothing is being published. Check the service and its broker, then: litebus replay --resume ${replay.id}`,
          )
        return replay.isFinished && replay.blocked === 0
      }),
    )
}

async function execute(operations: ReplayOperations, terminal: Terminal, flags: Flags): Promise<Replay> {
  const { rate, watch, resume, reason } = flags
  const options = {
    ratePerSecond: rate,
    idleTimeoutMs: watch === undefined ? undefined : Math.max(1, watch * 1000),
    onProgress: createProgressPrinter(terminal),
  }
  if (resume !== undefined) return operations.resumeReplay(resume, options)
  const filter = filterOf(flags)
  if (Object.keys(filter).length === 0)
    throw new UsageError(
      'expected --stream, --contract, --from or --before, found none: select what to replay',
    )
  if (reason === undefined)
    throw new UsageError('expected --reason, found none: it is written to the audit log')
  const actor = actorOf({ options: flags, terminal })
  terminal.err(describePlan(await operations.planReplay(filter)))
  return operations.replay({ ...filter, ...options, actor, reason })
}

function filterOf({ stream, contract, from, before }: Flags): ReplayFilter {
  return {
    ...(stream === undefined ? {} : { streams: stream }),
    ...(contract === undefined ? {} : { contracts: contract }),
    ...(from === undefined ? {} : { from: dateOf('--from', from) }),
    ...(before === undefined ? {} : { before: dateOf('--before', before) }),
  }
}

function createProgressPrinter(terminal: Terminal): (replay: Replay) => void {
  let printedAt: number | undefined
  return (replay) => {
    if (printedAt === undefined) terminal.err(`If this is interrupted: litebus replay --resume ${replay.id}`)
    else if (performance.now() - printedAt >= progressIntervalMs) terminal.err(describeProgress(replay))
    else return
    printedAt = performance.now()
  }
}

function describePlan({ retained, warnings }: ReplayPlan): string {
  return [
    retained === undefined
      ? 'No retained message matches.'
      : `${String(retained.count)} messages to replay, stored from ${timeOf(retained.firstAt)} to ${timeOf(retained.lastAt)}.`,
    ...warnings.map((warning) => `Warning: ${warning}`),
  ].join('\n')
}

function describeProgress({ queued, pending, blocked, deleted }: Replay): string {
  return `${String(queued - pending - blocked)} published, ${String(pending)} pending, ${String(blocked)} blocked by dead letters, ${String(deleted)} deleted by retention`
}
