/* The services of a history and their running instances. */
import { seededRandom } from '../random/seeded-random.ts'
import { Instance } from './application.ts'
import type { Environment } from './environment.ts'
import type { Broker } from './brokers.ts'
import { Gate } from './gate.ts'
import type { History, Operation } from './history.ts'
import { Journal } from './journal.ts'
import { createOperator, unattendedGroups } from './operator.ts'
import { openService, wholeOf, type Whole } from './partitions.ts'
import { createReleases, removeAgain, type Release } from './releases.ts'
import type { World } from './worlds.ts'

export interface Service {
  readonly name: string
  /** The operator's connection. */
  readonly storage: Whole
  readonly operator: ReturnType<typeof createOperator>
  readonly releases: ReturnType<typeof createReleases>
  readonly requests: Map<string, readonly Operation[]>
  current: Release
  previous?: Release | undefined
  /** A rolled-back release whose new handler has waiting messages. It is deployed again before any other. */
  postponed?: Release | undefined
}

export type System = ReturnType<typeof createSystem>

const patienceMs = 900_000

export function createSystem(history: History, world: World, broker: Broker) {
  const journal = new Journal()
  journal.isInstant = world.isVirtual
  const services = history.services.map((spec, index): Service => {
    const name = 'ab'.charAt(index)
    const releases = createReleases(name, journal)
    journal.limits.set(name, spec.limit)
    journal.slots.set(name, spec.slots)
    const storage = openService(world, { service: name }, (store) => world.open(store))
    const operator = createOperator(name, storage, journal, world)
    return {
      name,
      releases,
      storage: wholeOf(storage),
      operator,
      requests: new Map(),
      current: releases.first(spec),
    }
  })
  const environment: Environment = {
    world,
    journal,
    services: services.map(({ name }) => name),
    scripts: new Map(),
    gate: new Gate(),
    spent: new Set(),
    random: seededRandom(1),
    lostKeys: new Set(),
    keys: history.keys,
    connect: broker.connect,
  }
  const instances = new Set<Instance>()
  const stops: Promise<unknown>[] = []

  const until = async (failure: string, isDone: () => boolean): Promise<void> => {
    await world.pass(patienceMs, isDone)
    if (!isDone()) throw new Error(`progress: ${failure}`)
  }
  /** Lets time pass until the work is done. */
  const complete = async (what: string, work: Promise<unknown>): Promise<void> => {
    const state = { isDone: false }
    void Promise.allSettled([work]).then(() => (state.isDone = true))
    await until(`${what} never returned`, () => state.isDone)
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
    instance.isStopping = true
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
  const endFaults = async (): Promise<void> => {
    for (const { process } of instances) {
      process.callsLeft = Infinity
      process.lagMs.clear()
      process.nextLeaseMs = undefined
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

  /** Ends all faults, deployments and pauses, and redrives dead letters until no work is left. */
  const drain = async (): Promise<void> => {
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
    for (let waited = 0, quiet = 0; quiet < 3 && waited < patienceMs;) {
      const roundMs = quiet > 0 ? 1000 : Math.min(10_000, 2000 + waited / 4)
      await world.pass(roundMs)
      waited += roundMs
      await replaceCrashed()
      for (const service of services) await complete('redrive', service.operator.redrive())
      journal.unfinished = (
        await Promise.all(services.map((service) => workOf(service, broker, endMs)))
      ).flat()
      quiet = journal.unfinished.length === 0 ? quiet + 1 : 0
    }
  }
  const close = async (): Promise<void> => {
    for (const instance of instances) await stop(instance)
    await complete('stop', Promise.all(stops))
    for (const { storage } of services) await storage.close()
  }
  return {
    environment,
    journal,
    broker,
    services,
    instances,
    until,
    complete,
    start,
    stop,
    replace,
    replaceCrashed,
    subscribe,
    rollOut,
    finishDeployment,
    endFaults,
    inspect,
    drain,
    close,
  }
}

/** The work that a service has not finished. Messages of a removed handler may stay, and ticks continue after `endMs`. */
async function workOf({ name, storage, current }: Service, broker: Broker, endMs: number): Promise<string[]> {
  const states = ['awaiting', 'leased', 'retryScheduled', 'parked'] as const
  const { records: outgoing } = await storage.outbox.query({ states, groups: ['service'] })
  const hasEvents = current.handlers.some(({ subscriber }) =>
    ['placed', 'paid'].includes(subscriber.contract),
  )
  const queues = await broker.withMessages([
    `${name}.commands`,
    ...(hasEvents ? [`${name}.from.orders`] : []),
  ])
  const timers = (await storage.hasTimer('timer')) ? [`a timer of ${name}`] : []
  const { records: incoming } = await storage.inbox.query({ states, limit: 1000 })
  const isWanted = (contract: string, group = 'default'): boolean =>
    current.handlers.some((one) => one.group === group) ||
    !current.removed.some(({ subscriber }) => subscriber.contract === contract)
  const rows = [
    ...outgoing,
    ...incoming.filter(
      ({ message, state }) =>
        (state !== 'parked' || !unattendedGroups.includes(message.group)) &&
        (message.contractName !== 'tick' || Number(message.createdAt) < endMs) &&
        isWanted(message.contractName, message.group),
    ),
  ].map(
    ({ message, state }) =>
      `${String(message.headers?.['label'])}, ${state} in ${name}/${message.group ?? 'default'},`,
  )
  return [...rows, ...queues, ...timers]
}
