import type { Finding } from '@litebus/operations'
import { commandLine, type Flags } from '../command-line.ts'
import { json as toJson, plain } from '../terminal.ts'
import type { Invocation } from './invocation.ts'
import { actorOf } from './workers.ts'

/** Ends the alarms of the named streams and queues, or all that the instances report. */
export async function acknowledge(
  invocation: Invocation<{ readonly reason: string; readonly approver?: string }>,
): Promise<void> {
  const { operations, terminal, json, args, options } = invocation
  const actor = actorOf(invocation)
  const names = new Set(
    args.length > 0 ? args : (await operations.doctor()).flatMap(({ alarm }) => alarm?.name ?? []),
  )
  for (const name of names) {
    await operations.acknowledge({ name, actor, reason: options.reason })
    if (!json) terminal.out(plain(`Acknowledged ${name}. The instances apply this within 20 seconds.`))
  }
  if (json) terminal.out(toJson({ acknowledged: [...names] }))
  else if (names.size === 0) terminal.err('No running instance reports an alarm.')
}

/** The commands that plan the repair of a loss, and end its alarm. */
export function alarmCommands({ name, replay }: NonNullable<Finding['alarm']>, scope: Flags): string[] {
  return [
    ...(replay === undefined
      ? []
      : [commandLine('replay', undefined, { ...replay, 'dry-run': true, ...scope })]),
    commandLine('acknowledge', name, { reason: 'TEXT', ...scope }),
  ]
}
