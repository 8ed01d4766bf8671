import type { Finding } from '@litebus/operations'
import { commandLine, type Flags } from '../command-line.ts'
import { json as toJson, plain } from '../terminal.ts'
import type { Invocation } from './invocation.ts'
import { openServices } from './services.ts'
import { actorOf } from '../confirmation.ts'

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
export function alarmCommands(
  { name, replay, receiver }: NonNullable<Finding['alarm']>,
  scope: Flags,
  senders: readonly Flags[],
): string[] {
  const plan = (filter: Flags, sender: Flags): string =>
    commandLine('replay', undefined, { ...filter, 'dry-run': true, ...sender })
  return [
    ...(replay === undefined ? [] : [plan({ ...replay, all: !('to' in replay) }, scope)]),
    ...(receiver === undefined ? [] : senders.map((sender) => plan({ to: receiver }, sender))),
    commandLine('acknowledge', name, { reason: 'TEXT', ...scope }),
  ]
}

/** The scopes of the running services in this database that send a contract which the selected one handles. */
export async function findSenders(invocation: Invocation): Promise<readonly Flags[]> {
  const own = await invocation.storage.operations.instances()
  const handled = new Set(own.flatMap(({ handles }) => handles))
  await using opened = new AsyncDisposableStack()
  const services = await openServices(invocation, [], opened)
  const senders: Flags[] = []
  for (const { storage, scope } of services.values()) {
    // The user may have no rights in another service.
    const instances = await storage.operations.instances().catch(() => [])
    if (instances.some(({ sends }) => sends.some((name) => handled.has(name)))) senders.push(scope)
  }
  return senders
}
