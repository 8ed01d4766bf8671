import type { Instance } from '../application.ts'
import type { Service, System } from '../system.ts'
import { billsOf, visited, type Visit } from './visits.ts'

export type Scene = ReturnType<typeof sceneOf>

export const by = { actor: 'on-call', reason: 'incident' }
/** How long an incident waits for an effect. If that does not come, a rule reports it. */
export const patienceMs = 300_000

/** What the incidents share. They need two services with `visits`, and a broker. */
export function sceneOf(system: System, command: string) {
  const { world, journal } = system.environment
  const [a, b] = system.services as [Service, Service]
  const instancesOf = ({ name }: Service): Instance[] =>
    [...system.instances].filter(({ release }) => release.service === name)
  const busOf = (service: Service) => (instancesOf(service)[0] as Instance).bus
  const resultOf = async <T>(work: Promise<T>): Promise<T> => {
    await system.complete(command, work)
    return work
  }
  const awaitRuns = (handler: string, labels: readonly string[], since = 0): Promise<void> =>
    world.pass(patienceMs, () =>
      labels.every((label) =>
        journal.incidents.runs.some(
          (run) => run.handler === handler && run.label === label && run.step > since,
        ),
      ),
    )
  return {
    system,
    world,
    journal,
    a,
    b,
    instancesOf,
    busOf,
    resultOf,
    awaitRuns,
    visit: (customer: string, more?: Partial<Visit>): Visit => ({
      label: `${command} ${customer} (${String(journal.step())})`,
      customer,
      ...more,
    }),
    publish: async (bus: Instance['bus'], visits: readonly Visit[], tenantId = ''): Promise<void> => {
      for (const visit of visits)
        await bus.publish(visited, visit, {
          orderingKey: visit.customer,
          headers: { label: visit.label },
          ...(tenantId && { tenantId }),
        })
    },
    /** Waits for all that some visits lead to. */
    finish: async (visits: readonly Visit[]): Promise<void> => {
      await awaitRuns('b/billed', visits.flatMap(billsOf))
      await system.drain()
    },
  }
}
