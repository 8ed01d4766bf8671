import { silentLogger } from '@litebus/core'
import { createOperations } from '@litebus/operations'
import type { Command } from 'commander'
import { openStorage } from '../connections.ts'
import { atLeast, several } from '../option-parsers.ts'
import { credentialsOf, type Settings } from '../settings.ts'
import type { Terminal } from '../terminal.ts'
import { doctor } from './doctor.ts'
import type { Invocation } from './invocation.ts'
import { audit, schedules, timers } from './lists.ts'
import { blockedKeys, find, show } from './messages.ts'
import { pause, resume, workers } from './workers.ts'

/** Runs `work` with the settings that the options of a command select. False from `work` means exit code 3. */
type WithSettings = (
  options: Pick<Settings, 'application'>,
  work: (settings: Settings, json: boolean) => Promise<boolean | void>,
) => Promise<void>

/** Adds the commands that call the operations API. */
export function addOperationsCommands(
  program: Command,
  terminal: Terminal,
  withSettings: WithSettings,
): void {
  const add = (
    usage: string,
    description: string,
    action: (invocation: Invocation) => Promise<boolean | void>,
  ): Command => {
    const command = program.command(usage).description(description)
    return command.action(() => {
      const { application, ...options } = command.opts<
        Invocation['options'] & Pick<Settings, 'application'>
      >()
      return withSettings(application === undefined ? {} : { application }, async (settings, json) => {
        await using storage = openStorage(settings)
        const operations = createOperations({ storage, logger: silentLogger, ...credentialsOf(settings) })
        return await action({ operations, terminal, json, options, argument: command.args[0] })
      })
    })
  }
  paged(add('find <text>', "find messages by id, sender's id, ordering key or correlation id", find))
  add('show <message-id>', 'show why a message waits, its failures, and the messages that it caused', show)
  paged(add('blocked-keys', 'list the ordering keys that a dead letter blocks', blockedKeys))
  add('workers', 'list the running instances and the handler groups', workers)
  paged(add('timers [key]', 'list pending timers, or those of one business key', timers))
  add('schedules', 'list recurring messages', schedules)
  paged(add('audit', 'list redrives, purges, pauses and resumes', audit))
  audited(add('pause [group]', 'pause the handlers of the service, or of one group, on all instances', pause))
  audited(add('resume [group]', 'end the pause of the service, or of one group', resume))
  add('doctor', 'check schema, permissions, pooler, workers, retention and queues', doctor).addOption(
    several('--application <user>', 'database user to check, besides those of the running instances'),
  )
}

function paged(command: Command): void {
  command
    .addOption(atLeast(1, '--limit <n>', 'maximum rows, 100 by default and at most 1000'))
    .option('--after <cursor>', 'continue a list that was cut off')
}

function audited(command: Command): void {
  command
    .option('--reason <text>', 'the reason, for the audit log')
    .option('--approver <name>', 'who requests it, $USER by default')
    .option('--no-wait', 'do not wait until the instances confirm it')
}
