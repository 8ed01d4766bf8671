/* What each command of a history does to the system. */
import { sendBatch } from '@litebus/bus'
import type { Instance } from './application.ts'
import { backlogOf, bulk, steady } from './backlogs.ts'
import { createClients } from './clients.ts'
import { contractOf } from './contracts.ts'
import { canRun, type Command, type History } from './history.ts'
import { runIncident } from './incidents/commands.ts'
import { useJob } from './jobs.ts'
import { blockCompensation, endLoanJob, loseKey, replyLate, useLoan } from './loans/commands.ts'
import { wholeOf } from './partitions.ts'
import { previousPackages } from './previous-packages.ts'
import { removeAgain } from './releases.ts'
import { useSaga } from './sagas.ts'
import type { Service, System } from './system.ts'
import { daysLater } from './workers/days-later.ts'
import { useTrip } from './trips/handlers.ts'
import { useSurvey } from './trips/surveys.ts'
import { sendErrands } from './workers/errands.ts'
import { invoke, whileShortLived } from './workers/invocations.ts'

/** How long a release runs at least. In this time, the registration of a crashed instance expires. */
const releaseMs = 65_000
/** The commands that do not wait for background requests. In a `block`, none does. */
const concurrent = [
  'request',
  'duplicates',
  'waitMs',
  'saga',
  'loan',
  'backlog',
  'lag',
  'crashAfterCalls',
  'togglePause',
]

/** Returns the function that executes a command. */
export function createCommands(history: History, system: System) {
  const {
    environment,
    broker,
    services,
    instances,
    complete,
    start,
    replace,
    replaceCrashed,
    subscribe,
    rollOut,
    finishDeployment,
    endFaults,
  } = system
  const { world, journal, gate } = environment
  const clients = createClients(system)

  /** Events are published right after the loss. The guarantee needs subscribers that return within a minute. */
  const forgetBindings = async (label: string): Promise<void> => {
    if (history.broker === 'none' || services.some(({ postponed }) => postponed)) return
    journal.isCalm = false
    await endFaults()
    await world.pass(25_000)
    await broker.inflict('forgetBindings')
    await execute(
      {
        on: 0,
        request: [
          { send: 'placed', key: 'k1' },
          { send: 'paid', key: 'k1' },
        ],
      },
      label,
    )
    await world.pass(30_000)
  }
  const executeAll = async (commands: readonly Command[], label: string): Promise<void> => {
    for (const [index, command] of commands.entries()) await execute(command, `${label}:${String(index)}`)
  }
  /** Its messages are purged before they can run, and stay out of the journal. */
  const flood = async (
    { bus }: Instance,
    { flood: tenantId, meanwhile }: Extract<Command, { flood: unknown }>,
    label: string,
  ): Promise<void> => {
    const rows = world.postgres ? 4000 : 100
    const entries = Array.from({ length: rows }, () => ({ message: 'flood' }))
    const before = { calls: journal.leaseCalls, ms: world.clock.monotonic() }

    await complete(label, sendBatch(bus, contractOf('job', ''), entries, { tenantId }))
    await executeAll(meanwhile, label)
    journal.flood = {
      rows,
      leaseCalls: journal.leaseCalls - before.calls,
      ms: world.clock.monotonic() - before.ms,
    }
    await complete(label, wholeOf(bus.storage).inbox.purge({ tenants: [tenantId], states: ['awaiting'] }))
  }
  const block = async (
    { on, block: request, meanwhile }: Extract<Command, { block: unknown }>,
    label: string,
  ): Promise<void> => {
    await system.drain()
    gate.close()
    await execute({ on, request, background: true }, label)
    await system.until(`${label} never reached its hold`, () => gate.arrivals > 0)
    await executeAll(meanwhile, label)
    gate.open('brief', 'long')
    await world.pass(5000)
  }
  const outage = async (command: Extract<Command, { outage: unknown }>, label: string): Promise<void> => {
    // Timers wait for the broker.
    journal.isInstant = false
    await broker.setOutage(command.outage, true)
    await executeAll(command.meanwhile, label)
    for (const { storage } of services) {
      const states = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const
      for (const { message, failures } of (await storage.outbox.query({ states, groups: ['service'] }))
        .records)
        journal.heldBack.push({ label: String(message.headers?.['label']), failures: failures.length })
    }
    await broker.setOutage(command.outage, false)
  }
  const partitionOutage = async (name: string, outageMs: number, label: string): Promise<void> => {
    journal.isCalm = journal.isInstant = false
    const own = [...instances].filter(({ release }) => release.service === name)
    const publisher = [...instances].find((one) => !own.includes(one))
    const publish = async (when: string): Promise<void> => {
      for (const tenantId of ['west', 'east'])
        if (publisher)
          await complete(
            label,
            publisher.operate(
              { send: 'placed', key: 'k1', tenantId },
              { label: `${label} ${when} ${tenantId}` },
            ),
          )
    }
    for (const { process } of own) process.unreachable.add(`${name}_west`)
    await publish('early')
    await world.pass(outageMs)
    await publish('late')
    await system.until(`${label}: a tenant of another partition received nothing`, () =>
      journal.runs.some((run) => run.label === `${label} late east` && run.subscriber.service === name),
    )
    for (const { process } of own) process.unreachable.clear()
    await publish('after')
  }

  const dispatch = async (command: Command, label: string): Promise<void> => {
    const able = [...instances].filter(({ release }) => canRun(release, command))
    const instance = able[command.on % able.length]
    if (instance === undefined) return
    const service = services.find(({ name }) => name === instance.release.service) as Service
    const request = (work: Promise<void>): Promise<void> => complete(label, clients.serve(instance, work))
    if ('request' in command) {
      service.requests.set(label, command.request)
      await clients.request(instance, command, label)
    } else if ('duplicates' in command) {
      for (const [first, operations] of [...service.requests].slice(-1))
        clients.duplicate(instance, operations, first, command.duplicates)
    } else if ('block' in command) await block(command, label)
    else if ('outage' in command) await outage(command, label)
    else if ('partitionOutageMs' in command)
      await partitionOutage(service.name, command.partitionOutageMs, label)
    else if ('flood' in command) await flood(instance, command, label)
    else if ('unrelated' in command) await clients.runUnrelated(instance, command.unrelated, label)
    else if ('burst' in command) await clients.burst(instance, command, label)
    else if ('drain' in command) await system.drain()
    else if ('overload' in command) {
      await request(
        instance.operate({ bulk, steady }[command.overload], { label: `${label} ${command.overload}` }),
      )
      if (command.overload === 'bulk') {
        await world.pass(6000)
        await request(instance.operate({ send: 'job', priority: 'high' }, { label: `${label} urgent` }))
      }
      await system.drain()
    } else if ('lag' in command) {
      if (command.lag === 'wire') instance.process.jitterMs = command.ms
      else if (command.lag === 'outcome') {
        journal.isCalm = journal.isInstant = false
        instance.process.nextLeaseMs = command.ms
      } else {
        journal.isInstant = false
        instance.process.lagMs.set(command.lag, command.ms)
      }
    } else if ('backlog' in command) {
      await request(instance.operate(backlogOf(command, label), { label: `${label} backlog` }))
    } else if ('repeatRequests' in command) {
      for (const [first, operations] of service.requests)
        // After a purge, the repeat would be a new message under the same label.
        if (!journal.actions.some((one) => one.action === 'purge' && one.label.startsWith(`${first}.`)))
          await request(instance.perform(operations, { label: first, isRepeat: true }))
    } else if ('conflictingTimer' in command) {
      await request(instance.operate({ send: 'job', once: 'idempotency' }, { label, tenantId: undefined }))
      await request(
        instance.operate(
          { schedule: label, afterMs: 0 },
          { label: `${label} conflict`, tenantId: undefined },
        ),
      )
    } else if ('waitMs' in command) await world.pass(command.waitMs)
    else if ('restart' in command) await replace(instance)
    else if ('loseClaim' in command)
      instance.process.onLostClaim = (id) => journal.lostClaims.set(id, undefined)
    else if ('previousPackages' in command)
      await start({ ...instance.release, ...(world.postgres && { packages: await previousPackages() }) })
    else if ('rotateKeys' in command) {
      if (environment.keys === undefined) return
      environment.keys += 1
      await replace(instance)
    } else if ('job' in command) await request(useJob(instance, command.job, command.on, journal))
    else if ('saga' in command) await request(useSaga(instance, command.saga, command.on, journal))
    else if ('loan' in command) await request(useLoan(instance, command.loan, command.on, system))
    else if ('endLoanJob' in command) await request(endLoanJob(instance, service, command.endLoanJob, system))
    else if ('formerRelease' in command) await start({ ...instance.release, loans: 'former' })
    else if ('lacksLoanStep' in command) await start({ ...instance.release, lacksLoanStep: true })
    else if ('blockCompensation' in command) await blockCompensation(instance, label, system)
    else if ('lateReply' in command) await replyLate(instance, label, system)
    else if ('keyOutageMs' in command) await loseKey(service.name, command.keyOutageMs, label, system)
    else if ('incident' in command) await runIncident(command.incident, label, system)
    else if ('trip' in command) await request(useTrip(instance, command.trip, label, journal))
    else if ('survey' in command) await request(useSurvey(instance, command.survey, label, environment))
    else if ('errand' in command) await request(sendErrands(instance, command.errand))
    else if ('shortLived' in command)
      await whileShortLived(service, system, () => executeAll(command.shortLived, label))
    else if ('invoke' in command) await invoke(instance, service, command, label, system)
    else if ('daysLater' in command) await daysLater[command.daysLater](instance, service, system)
    else if ('idleMs' in command) await world.jump(command.idleMs)
    else if ('redrive' in command) await complete(label, service.operator.redrive())
    else if ('act' in command)
      await complete(
        label,
        service.operator.act(command.act, command.on, label, service.postponed?.handlers.at(-1)),
      )
    else if ('togglePause' in command) await service.operator.togglePause(command.togglePause)
    else if ('broker' in command) {
      await (command.broker === 'forgetBindings' ? forgetBindings(label) : broker.inflict(command.broker))
    } else if ('deploy' in command) {
      await finishDeployment(service)
      while (service.previous) {
        await world.pass(releaseMs)
        if ([...instances].every(({ process }) => process.isAlive)) break
        await replaceCrashed()
      }
      service.previous = service.current
      service.current = service.releases.next(service.current, command.deploy)
      await start(service.current)
      subscribe(service.current.handlers)
    } else if ('rollout' in command) {
      const { current, previous } = service
      if (command.rollout === 'rollBack' && previous) {
        if (current.handlers.length > previous.handlers.length) service.postponed = current
        removeAgain(previous, current)
        service.current = previous
      }
      await rollOut(service)
    } else {
      journal.isCalm = false
      if ('jumpMs' in command) await world.jump(command.jumpMs)
      else if ('freezeMs' in command) {
        instance.process.freeze()
        world.clock.schedule(command.freezeMs, instance.process.thaw.bind(instance.process))
      } else if (command.crashAfterCalls === 0) instance.process.crash()
      else instance.process.callsLeft = command.crashAfterCalls
    }
  }

  const execute = async (command: Command, label: string): Promise<void> => {
    if (!gate.isClosed && !concurrent.some((name) => name in command)) await clients.join()
    await replaceCrashed()
    await dispatch(command, label)
    await replaceCrashed()
    // `doctor` rightly reports the timers that a blocker has locked.
    if (journal.isExact && !gate.isClosed) await system.inspect()
  }
  return execute
}
