/* Plays a history as its clients, operators and bad luck would. Then it ends all faults and waits for the work to finish. */
import { brokerInMemory } from './brokers.ts'
import { createCommands } from './commands.ts'
import type { History } from './history.ts'
import { readFinalStates } from './jobs.ts'
import { readFinalOutput } from './trips/handlers.ts'
import { countTickets } from './trips/surveys.ts'
import { readLoans } from './loans/commands.ts'
import { judge, type Verdict } from './model.ts'
import { readSagaStates } from './sagas.ts'
import { createSystem } from './system.ts'
import type { World } from './worlds.ts'

/** Runs a history, and judges it. Rejects if a call never returns. */
export async function runHistory(history: History, world: World): Promise<Verdict> {
  await using broker =
    history.broker === 'queues' && world.postgres
      ? world.postgres.openBroker()
      : brokerInMemory(history.broker, world.clock)
  const system = createSystem(history, world, broker)
  const { journal, services, instances } = system
  const execute = createCommands(history, system)
  try {
    for (const service of services) await system.rollOut(service)
    const commands = [...history.commands, { on: 0, waitMs: 2000 }, { on: 0, drain: true } as const]
    for (const [index, command] of commands.entries()) await execute(command, `#${String(index)}`)
    for (const { name, storage } of services)
      if (await storage.hasTimer('tick')) journal.remainingSeries.add(name)
    await readFinalStates([...instances], journal)
    await system.complete('a watch', readFinalOutput([...instances], journal))
    await system.complete('a count', countTickets([...instances], journal))
    await readSagaStates(instances, journal)
    await system.complete('a query', readLoans(system))
  } catch (error) {
    for (const { process } of instances) process.crash()
    throw error
  } finally {
    await system.close()
  }
  journal.committed = new Set(await world.readRows())
  journal.repairs = world.postgres?.countRepairs()
  journal.rowsRead = await world.postgres?.countReads()
  return judge(journal)
}
