/* The clients of the services: they make requests one by one, at once or in the background. */
import { isLiteBusError } from '@litebus/core'
import type { Instance } from './application.ts'
import { isDeadlock } from './errors.ts'
import type { Command, Operation } from './history.ts'
import type { System } from './system.ts'

/** The idle time after which unrelated work counts as blocked. It is shorter than a lease, whose loss would end the block. */
const patienceMs = 45_000

export function createClients({ environment: { world, journal, gate }, complete }: System) {
  const background: Promise<unknown>[] = []
  const duplicated = new Set<string>()

  /** A request thaws its process, as it does a serverless function. */
  const serve = (instance: Instance, work: Promise<unknown>): Promise<unknown> => {
    instance.process.thaw()
    return work.catch(instance.report.bind(instance))
  }
  /** A caller that waits for the lock of a blocker may time out, and one of several concurrent duplicates may be refused. */
  const allowRefusal =
    (label: string) =>
    (error: unknown): void => {
      if (gate.isClosed && isLiteBusError(error, 'STORE_UNAVAILABLE')) return
      if (!duplicated.has(label) || !isLiteBusError(error, 'DUPLICATE_IN_FLIGHT')) throw error
    }
  /** Makes concurrent requests, and waits a limited time for their answers and for `isDone`. */
  const requestAll = async (
    instance: Instance,
    operations: readonly Operation[],
    label: string,
    isDone: () => boolean,
  ): Promise<void> => {
    let pending = operations.length
    for (const [index, operation] of operations.entries())
      background.push(
        serve(instance, instance.operate(operation, { label: `${label}.${String(index)}` })).then(
          () => (pending -= 1),
        ),
      )
    await world.pass(patienceMs, () => pending === 0 && isDone())
  }

  return {
    serve,
    join: (): Promise<void> => complete('a background request', Promise.all(background.splice(0))),

    async request(
      instance: Instance,
      command: Extract<Command, { request: unknown }>,
      first: string,
    ): Promise<void> {
      const copies = Array.from({ length: command.copies ?? 1 }, (_, index) => {
        const label = index === 0 ? first : `${first}*${String(index)}`
        const work = instance.perform(command.request, { label })
        if (command.locksInOrder)
          void work
            .then(() => false, isDeadlock)
            .then((isVictim) => journal.orderedRequests.push({ label, isVictim }))
        return serve(instance, work.catch(allowRefusal(label)))
      })
      if (command.background) background.push(...copies)
      else await complete(first, Promise.all(copies))
    },

    duplicate(instance: Instance, operations: readonly Operation[], label: string, count: number): void {
      duplicated.add(label)
      for (let index = 0; index < count; index += 1)
        background.push(
          serve(
            instance,
            instance
              .perform(operations, { label, isRepeat: true, skipsTransactions: true })
              .catch(allowRefusal(label)),
          ),
        )
    },

    async burst(
      instance: Instance,
      { burst, copies }: Extract<Command, { burst: unknown }>,
      label: string,
    ): Promise<void> {
      const trigger = { schedule: burst, afterMs: 0 }
      const operations = Array.from({ length: copies }, (_, n) =>
        n % 2 ? { transaction: [trigger] } : trigger,
      )
      const hasRun = (): boolean => journal.runs.some((run) => run.label.startsWith(`${label}.`))
      await requestAll(instance, operations, label, hasRun)
      journal.bursts.push({ label, end: journal.step() })
    },

    async runUnrelated(instance: Instance, operations: readonly Operation[], label: string): Promise<void> {
      gate.open('brief')
      const isHandled = (call: { label: string }): boolean =>
        journal.runs.some((run) => run.label === call.label && run.succeeded)
      await requestAll(instance, operations, label, () =>
        journal.calls.filter((call) => call.label.startsWith(`${label}.`)).every(isHandled),
      )
      journal.unrelated.push({ label, end: journal.step() })
    },
  }
}
