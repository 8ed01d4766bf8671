/* Plays a history as its clients, operators and bad luck would. Then it ends all faults and waits for the work to finish. */
import type { BusStorage } from '@litebus/bus'
import { silentLogger, type Transport } from '@litebus/core'
import { memoryBroker, memoryTransport, type MemoryBroker } from '@litebus/transport-memory'
import { seededRandom } from '../random/seeded-random.ts'
import { Instance, type Environment } from './application.ts'
import type { Command, History, Operation } from './history.ts'
import { readFinalStates, useJob } from './jobs.ts'
import { Journal } from './journal.ts'
import { judge } from './model.ts'
import { createOperator } from './operator.ts'
import { createReleases, removeAgain, type Release } from './releases.ts'
import { readSagaStates, useSaga } from './sagas.ts'
import type { World } from './worlds.ts'

interface Service {
  readonly name: string
  /** The operator's connection. */
  readonly storage: BusStorage<unknown>
  readonly operator: ReturnType<typeof createOperator>
  readonly releases: ReturnType<typeof createReleases>
  readonly requests: Map<string, readonly Operation[]>
  current: Release
  previous?: Release | undefined
  /** A rolled-back release whose new handler has waiting messages. It is deployed again before any other. */
  postponed?: Release | undefined
}

/** How long a release runs at least. In this time, the registration of a crashed instance expires. */
const releaseMs = 65_000
const patienceMs = 900_000

/** Runs a history, and returns the rules that it broke. */
export async function runHistory(history: History, world: World): Promise<string[]> {
  const journal = new Journal()
  journal.isCalm = world.isVirtual
  using broker = memoryBroker({ clock: world.clock })
  const redeliveries = recordPublishes(broker)
  const services = history.services.map((spec, index): Service => {
    const name = 'ab'.charAt(index)
    const releases = createReleases(name, journal)
    journal.limits.set(name, spec.limit)
    const storage = world.open(name)
    const operator = createOperator(name, storage, journal, world)
    return { name, releases, storage, operator, requests: new Map(), current: releases.first(spec) }
  })
  const environment: Environment = {
    world,
    journal,
    services: services.map(({ name }) => name),
    scripts: new Map(),
    random: seededRandom(1),
    keys: history.keys,
    connect: (service) => connect(history.broker, broker, service),
  }
  const instances = new Set<Instance>()
  const stops: Promise<unknown>[] = []

  /** Lets time pass until the work is done. */
  const complete = async (what: string, work: Promise<unknown>): Promise<void> => {
    const state = { isDone: false }
    void Promise.allSettled([work]).then(() => (state.isDone = true))
    await world.pass(0)
    for (let waited = 0; !state.isDone; waited += 50) {
      if (waited > patienceMs) throw new Error(`progress: ${what} never returned`)
      await world.pass(50)
    }
    await work
  }
  const start = async (release: Release): Promise<void> => {
    for (const { name, current } of services) if (name === release.service) removeAgain(release, current)
    const instance = new Instance(environment, release)
    instances.add(instance)
    await complete('start', instance.bus.start())
    const { service, cronSeconds } = release
    if (cronSeconds)
      journal.schedules.set(instance, {
        service,
        periodMs: cronSeconds * 1000,
        fromMs: world.clock.now(),
        untilMs: Infinity,
      })
  }
  const stop = async (instance: Instance): Promise<void> => {
    instances.delete(instance)
    Object.assign(journal.schedules.get(instance) ?? {}, { untilMs: world.clock.now() })
    instance.process.thaw()
    const stopping = instance.bus.stop()
    stops.push(stopping)
    if (instance.process.isAlive) await complete('stop', stopping)
  }
  const replace = async (instance: Instance): Promise<void> => {
    await stop(instance)
    await start(instance.release)
  }
  const replaceCrashed = async (): Promise<void> => {
    for (const instance of instances) if (!instance.process.isAlive) await replace(instance)
  }
  const subscribe = (handlers: Release['handlers']): void => {
    for (const { subscriber } of handlers) subscriber.since = Math.min(subscriber.since, journal.step())
  }
  const rollOut = async ({ name, current }: Service): Promise<void> => {
    const own = (): Instance[] => [...instances].filter(({ release }) => release.service === name)
    while (own().filter(({ release }) => release === current).length < current.instances) await start(current)
    for (const instance of own()) if (instance.release !== current) await stop(instance)
    subscribe(current.handlers)
  }
  const finishDeployment = async (service: Service): Promise<void> => {
    service.current = service.postponed ?? service.current
    service.postponed = undefined
    await rollOut(service)
  }
  /** Events are published right after the loss. The guarantee needs subscribers that return within a minute. */
  const forgetBindings = async (label: string): Promise<void> => {
    if (history.broker === 'none' || services.some(({ postponed }) => postponed)) return
    journal.isCalm = false
    await endFaults()
    await world.pass(25_000)
    broker.declareExchange({ name: 'orders.events', bindings: [], dropUnrouted: true })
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
  const endFaults = async (): Promise<void> => {
    for (const { process } of instances) {
      process.callsLeft = Infinity
      process.thaw()
    }
    await replaceCrashed()
  }
  const inspect = async (): Promise<void> => {
    await world.pass(0)
    const running = [...instances].map(({ release }) => release)
    for (const { name, operator } of services)
      await operator.inspect(running.filter(({ service }) => service === name))
  }

  const execute = async (command: Command, label: string): Promise<void> => {
    const instance = [...instances][command.on % instances.size] as Instance
    const service = services.find(({ name }) => name === instance.release.service) as Service
    /** A request thaws its process, as it does a serverless function. */
    const request = (work: Promise<void>): Promise<void> => {
      instance.process.thaw()
      return complete(label, work.catch(instance.report.bind(instance)))
    }
    if ('request' in command) {
      service.requests.set(label, command.request)
      await request(instance.perform(command.request, { label }))
    } else if ('backlog' in command) {
      await request(instance.operate(backlogOf(command, label), { label: `${label} backlog` }))
    } else if ('repeatRequests' in command) {
      for (const [first, operations] of service.requests)
        // After a purge, the repeat would be a new message under the same label.
        if (!journal.actions.some((one) => one.action === 'purge' && one.label.startsWith(`${first}.`)))
          await request(instance.perform(operations, { label: first, isRepeat: true }))
    } else if ('conflictingTimer' in command) {
      await request(instance.operate({ send: 'job', once: 'idempotency' }, { label }))
      await request(instance.operate({ schedule: label, afterMs: 0 }, { label: `${label} conflict` }))
    } else if ('waitMs' in command) await world.pass(command.waitMs)
    else if ('restart' in command) await replace(instance)
    else if ('rotateKeys' in command) {
      if (environment.keys === undefined) return
      environment.keys += 1
      await replace(instance)
    } else if ('job' in command) await request(useJob(instance, command.job, command.on, journal))
    else if ('saga' in command) await request(useSaga(instance, command.saga, command.on, journal))
    else if ('redrive' in command) await service.operator.redrive()
    else if ('act' in command)
      await complete(
        label,
        service.operator.act(command.act, command.on, label, service.postponed?.handlers.at(-1)),
      )
    else if ('togglePause' in command) await service.operator.togglePause(command.togglePause)
    else if ('broker' in command) {
      if (command.broker === 'loseAck') broker.faults.failNextSettlement({ result: 'unknown' })
      else if (command.broker === 'loseConfirm')
        broker.faults.failNextPublish({ status: 'ambiguous', stored: true })
      else if (command.broker === 'disconnect') broker.faults.dropConnections()
      else if (command.broker === 'forgetBindings') await forgetBindings(label)
      else for (const redeliver of redeliveries) redeliver()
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

  try {
    for (const service of services) await rollOut(service)
    for (const [index, command] of history.commands.entries()) {
      await execute(command, `#${String(index)}`)
      await replaceCrashed()
      if (journal.isCalm) await inspect()
    }
    await world.pass(2000)
    await endFaults()
    for (const service of services) {
      await finishDeployment(service)
      for (const { group } of journal.pauses.filter(
        (one) => one.service === service.name && one.untilMs === Infinity,
      ))
        await service.operator.togglePause(group)
    }
    const endMs = world.clock.now()
    // A message can pass from one place to the next between two reads, so it takes several quiet rounds.
    for (let waited = 0, quiet = 0; quiet < 3 && waited < patienceMs; waited += 2000) {
      await world.pass(2000)
      for (const service of services) await service.operator.redrive()
      journal.unfinished = (
        await Promise.all(services.map((service) => workOf(service, broker, endMs)))
      ).flat()
      quiet = journal.unfinished.length === 0 ? quiet + 1 : 0
    }
    for (const { name, storage } of services)
      if ((await storage.timers?.countPending?.())?.has('tick')) journal.remainingSeries.add(name)
    await readFinalStates([...instances], journal)
    await readSagaStates(instances, journal)
  } finally {
    for (const instance of instances) await stop(instance)
    await complete('stop', Promise.all(stops))
    for (const { storage } of services) await storage[Symbol.asyncDispose]?.()
  }
  journal.committed = new Set(await world.readRows())
  return judge(journal)
}

function backlogOf(
  { backlog, tenants, priorities }: Extract<Command, { backlog: unknown }>,
  label: string,
): Operation {
  const stride = { rising: 1, falling: 96, scattered: 37 }[backlog]
  return {
    transaction: Array.from({ length: 40 }, (_, index) => ({
      send: 'job',
      busyMs: 100,
      ...(index % 5 > 0 && { key: `${label} ${String(100 + ((index * stride) % 97))}` }),
      ...(priorities && index % 8 !== 1 && { priority: index % 8 === 0 ? 'low' : 'high' }),
      ...(tenants && { tenantId: String(index % 3) }),
    })),
  }
}

/** The work that a service has not finished. Messages of a removed handler may stay, and ticks continue after `endMs`. */
async function workOf(
  { name, storage, current }: Service,
  broker: MemoryBroker,
  endMs: number,
): Promise<string[]> {
  const states = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const
  const { records: outgoing } = await storage.outbox.query({ states, groups: ['service'] })
  const hasEvents = current.handlers.some(({ subscriber }) =>
    ['placed', 'paid'].includes(subscriber.contract),
  )
  const queues = [`${name}.commands`, ...(hasEvents ? [`${name}.from.orders`] : [])].filter(
    (queue) => broker.internals.knows(queue) && Object.values(broker.count(queue)).some(Boolean),
  )
  const timers = (await storage.timers?.countPending?.())?.has('timer') ? [`a timer of ${name}`] : []
  const { records: incoming } = await storage.inbox.query({ states, limit: 1000 })
  const isWanted = (contract: string, group = 'default'): boolean =>
    current.handlers.some((one) => one.group === group) ||
    !current.removed.some(({ subscriber }) => subscriber.contract === contract)
  const rows = [
    ...outgoing,
    ...incoming.filter(
      ({ message }) =>
        (message.contractName !== 'tick' || Number(message.createdAt) < endMs) &&
        isWanted(message.contractName, message.group),
    ),
  ].map(
    ({ message, state }) =>
      `${String(message.headers?.['label'])}, ${state} in ${name}/${message.group ?? 'default'},`,
  )
  return [...rows, ...queues, ...timers]
}

function connect(kind: History['broker'], broker: MemoryBroker, service: string): Transport | undefined {
  if (kind === 'none') return undefined
  const transport = memoryTransport({ broker, logger: silentLogger }) as Required<Transport>
  if (kind === 'queues') return transport
  const topic = 'orders.events'
  const queueOf = (source: string): string => (source === topic ? `${service}.from.orders` : source)
  return {
    ...transport,
    topologyOf(description) {
      const topology = transport.topologyOf(description)
      return { ...topology, eventSources: topology.eventSources.map(() => topic) }
    },
    capabilitiesOf: (source) => transport.capabilitiesOf(queueOf(source)),
    consumer: {
      subscribe: (options, onDelivery) =>
        transport.consumer.subscribe({ ...options, source: queueOf(options.source) }, onDelivery),
    },
  }
}

/** Returns a growing list with one function per published message, which puts it into its queues again. */
function recordPublishes({ internals }: MemoryBroker): (() => void)[] {
  const store = internals.store.bind(internals)
  const again: (() => void)[] = []
  internals.store = (...values) => {
    again.push(store.bind(undefined, ...values))
    store(...values)
  }
  return again
}
