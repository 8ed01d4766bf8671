/* Keeps a bus from working because of a check: in the module of `litebus check-workflows`, and within a dry run. */
import { checkCommand, type CheckCommand } from '@litebus/core/internal'
import type { BusLifecycle, BusStopReport, MessageBus } from '../../../bus-types.ts'
import { jobKey } from '../../../compat/index.ts'
import { heldInDryRuns, isDry, refusal, senderOf } from './dry-writes.ts'

/**
 * Returns the bus that `createBus` hands out. A bus that is created while the command runs stays idle for good, because
 * its module may start it long after the import has ended. Buses that existed before keep working.
 */
export function guardBus<TTransaction>(given: MessageBus<TTransaction>): MessageBus<TTransaction> {
  const { current: command } = checkCommand
  if (command !== undefined) return { ...given, ...idleLifecycle(command), ...refusedWrites(given) }
  const bus = { ...given }
  for (const name of Reflect.ownKeys(idleLifecycle({ onRun: () => undefined })))
    Reflect.set(bus, name, heldInDryRuns(Reflect.get(given, name) as () => Promise<unknown>))
  return bus
}

/** A stop does nothing either, because the check still needs the storage. */
function idleLifecycle({ onRun }: CheckCommand): Omit<BusLifecycle, 'health'> {
  const nothing = (): Promise<void> => Promise.resolve()
  const backlog = { unpublished: 0, unhandled: 0 }
  return {
    start: nothing,
    prepare: nothing,
    stopHandlers: nothing,
    [Symbol.asyncDispose]: nothing,
    stop: () => Promise.resolve<BusStopReport>({ outcome: 'graceful', elapsedMs: 0, parts: [] }),
    drain: () => Promise.resolve({ ...backlog }),
    runOnce: () => Promise.resolve({ ...backlog, unfinished: [] }),
    run() {
      onRun()
      // The code behind `await bus.run()` closes what the workflows need, or ends the process.
      return new Promise(() => undefined)
    },
  }
}

function refusedWrites<TTransaction>(bus: MessageBus<TTransaction>): Partial<MessageBus<TTransaction>> {
  /** Within a dry run, the bus has its own way of writing nothing. */
  const refused = <TMethod extends (...given: never[]) => unknown>(method: TMethod): TMethod =>
    ((...given) =>
      isDry()
        ? method(...given)
        : refusal(
            'expected no write by the bus while check-workflows runs its module, found one; make that call from another module',
          )) as TMethod
  const jobOf: MessageBus['jobOf'] = (contract, id) => {
    const job = bus.jobOf(contract, id)
    return { ...job, cancel: refused(() => job.cancel()) }
  }
  return {
    ...senderOf((name) => refused(Reflect.get(bus, name) as (...given: unknown[]) => unknown)),
    ...{ [jobKey]: jobOf },
    transaction: refused(Reflect.get(bus, 'transaction')),
    jobOf,
  }
}
