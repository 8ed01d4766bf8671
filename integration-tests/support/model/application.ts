/* The application under test: one bus, whose requests and handlers follow a history and write to the journal. */
import { randomUUID } from 'node:crypto'
import { createBus, publishBatch, sendBatch, type MessageBus } from '@litebus/bus'
import type { Environment, Host, Place } from './environment.ts'
import { groupsOf, handlerOf } from './handlers.ts'
import { contractOf, isEvent } from './contracts.ts'
import { triggerKeys, type Operation, type Send } from './history.ts'
import { visitPartsOf } from './incidents/visits.ts'
import { hasJobs, reactionsOf } from './jobs.ts'
import type { Call } from './journal.ts'
import { loanPartsOf } from './loans/saga.ts'
import { openService, tenantOf } from './partitions.ts'
import { SimulatedProcess } from './process.ts'
import type { Release } from './releases.ts'
import { sagaPartsOf } from './sagas.ts'
import { scriptOf, setTimer } from './timers.ts'
import { tripGroupsOf, tripHandlersOf } from './trips/handlers.ts'
import { errandPartsOf } from './workers/errands.ts'
import { encryptionOf } from './encryption.ts'
import { isDeadlock } from './errors.ts'
import { middlewareOf, recordLeases, recordWarnings } from './wrappers.ts'

const delayMs = 1500
const scripted = new Error('scripted')

export class Instance implements Host {
  readonly bus: MessageBus<unknown>
  readonly process: SimulatedProcess
  readonly release: Release
  isStopping = false
  readonly #environment: Environment
  /** The services that get its events, and the one that gets its commands. */
  readonly #audience: readonly string[]
  readonly #next: string

  constructor(environment: Environment, release: Release) {
    const { world, services, random } = environment
    const { service, cronSeconds } = release
    this.process = new SimulatedProcess(world.clock, () => {
      environment.journal.isCalm = false
      void transport?.close()
      void this.bus.stop()
    })
    const transport = environment.connect(service, this.process)
    this.#environment = environment
    this.release = release
    this.#audience = transport ? services : [service]
    this.#next = this.#audience[(this.#audience.indexOf(service) + 1) % this.#audience.length] ?? service
    const schedule = {
      contract: contractOf('tick', service),
      cron: `*/${String(cronSeconds)} * * * * *`,
      missed: 'all' as const,
      message: (at: Date) => `tick ${String(at.getTime() / 1000)}`,
    }
    const { sagas, handlers: sagaJobs } = sagaPartsOf(release, environment)
    const loans = loanPartsOf(release, environment, transport !== undefined)
    const errands = errandPartsOf(release, environment)
    const visits = visitPartsOf(release, environment)
    this.bus = (release.packages?.createBus ?? createBus)({
      sagas: [...sagas, ...loans.sagas],
      service,
      storage: openService(world, release, (store) =>
        this.process.connect(
          recordLeases(world.open(store, this.process, release.packages), environment.journal, world.clock),
          store,
        ),
      ),
      ...(transport && { transport }),
      publishes: [contractOf('placed', service), contractOf('paid', service), ...visits.publishes],
      sends: [...loans.sends, contractOf('command', this.#next), ...visits.sends],
      ...(release.fromSql && { fromSql: [contractOf('job', service)] }),
      handlers: [
        ...release.handlers.map(({ subscriber, group }) => handlerOf(this, environment, subscriber, group)),
        ...reactionsOf(release, environment),
        ...sagaJobs,
        ...loans.handlers,
        ...errands.handlers,
        ...visits.handlers,
        ...tripHandlersOf(release, environment),
      ],
      groups: {
        ...groupsOf(release),
        ...loans.groups,
        ...errands.groups,
        ...tripGroupsOf(release, environment),
      },
      schedules: cronSeconds ? [schedule] : [],
      ...(release.ignoreAll && { ignore: () => true }),
      ...middlewareOf(release),
      ...(environment.keys !== undefined && {
        encryption: encryptionOf(service, environment.keys, environment.lostKeys),
      }),
      worker: { random },
      relay: { random, retention: false },
      clock: this.process.clock,
      logger: recordWarnings(environment.journal),
    })
  }

  /** Runs operations one after another. */
  async perform(operations: readonly Operation[], place: Place): Promise<void> {
    for (const [index, operation] of operations.entries())
      await this.operate(operation, { ...place, label: `${place.label}.${String(index)}` })
  }

  async operate(operation: Operation, place: Place): Promise<void> {
    const { gate, world } = this.#environment
    if (world.isPartitioned && !('tenantId' in place))
      return this.operate(operation, { ...place, tenantId: tenantOf(operation, place.label) })
    if ('transaction' in operation) {
      if (place.skipsTransactions) return this.perform(operation.transaction, place)
      if (operation.retried && !operation.parallel && !commitsInPart(operation) && this.#isFirst(place))
        await this.#transact(
          { ...operation, throws: true },
          { ...place, ...(place.run && { run: { ...place.run, set: new Set(place.run.set) } }) },
        )
      return this.#transact(operation, place)
    }
    if ('send' in operation) return this.#send(operation, place)
    if (place.isRepeat) return
    if ('sleepMs' in operation) await this.process.sleep(operation.sleepMs)
    else if ('hold' in operation) await gate.pass(operation.hold, this.process.crashed)
    else if ('crash' in operation) {
      if (this.#isFirst(place)) this.process.crash()
    } else if (place.skipsLocks) return
    else if (!('lock' in operation)) await this.#changeTimer(operation, place)
    else if (place.transaction) await world.sql?.lockRow(place.transaction, operation.lock)
  }

  #isFirst({ label }: Place): boolean {
    const { spent } = this.#environment
    const isFirst = !spent.has(label)
    spent.add(label)
    return isFirst
  }

  async #changeTimer(
    operation: Extract<Operation, { schedule: string } | { cancel: string }>,
    place: Place,
  ): Promise<void> {
    const { context: caller = this.bus, round = 0, run, tenantId } = place
    const { service } = this.release
    const key = 'cancel' in operation ? operation.cancel : operation.schedule
    const timer = contractOf(key === 'series' ? 'tick' : 'timer', service)
    // A handler that cancels its own timer starts over on a retry, so these calls count per run.
    const isPerRun = 'cancel' in operation ? run?.set.has(key) : run?.cancels.includes(key)
    // Each trigger needs a run of its own, even if an earlier attempt has made the same call.
    const isTrigger = run !== undefined && triggerKeys.includes(key)
    const label = `${place.label}${round > 0 ? ` round ${String(round)}` : ''}${isPerRun || isTrigger ? ` run ${String(run?.id)}` : ''}`
    const common = { contract: timer.name, receivers: [service], key }
    if ('cancel' in operation)
      return this.#call({ ...common, method: 'cancel' }, { ...place, label }, () =>
        caller.cancel(timer, { key, ...(tenantId && { tenantId }) }),
      )
    run?.set.add(key)
    const { scripts } = this.#environment
    if (!scripts.has(label)) scripts.set(label, { ...scriptOf(operation), messageId: '', failed: new Map() })
    const { priority, skipsOverlap } = operation
    return this.#call(
      { ...common, method: 'schedule', priority, skipsOverlap },
      { ...place, label },
      async () => {
        const { outcome, isRepeat } = await setTimer(caller, timer, operation, label, tenantId)
        return isPerRun && isRepeat ? 'refused' : outcome
      },
    )
  }

  async #send(operation: Send, place: Place): Promise<void> {
    const { send: name, key, once, batchOf, priority, tenantId = place.tenantId } = operation
    const { service, handlers } = this.release
    if (place.isRepeat && once === undefined) return
    if (name === 'newJob' && !handlers.some(({ subscriber }) => subscriber.contract === name)) return
    const receivers = isEvent(name) ? this.#audience : [name === 'command' ? this.#next : service]
    const what = { method: 'send', contract: name, key, receivers, priority, tenantId } as const
    const sender = place.context ?? this.bus
    const contract = contractOf(name, this.#next)
    if (batchOf === undefined) {
      const { message, options } = this.#entry(operation, place)
      const { postgres } = this.#environment.world
      if (operation.fromSql && postgres) {
        const idempotencyKey = once && place.label
        const values = [name, JSON.stringify(message), options.headers, key, idempotencyKey, { priority }]
        // It has no ordering key and a higher priority, and must still lose.
        const repeat = [
          name,
          '"repeat"',
          { label: 'repeat' },
          null,
          idempotencyKey,
          { priority: 'high', idempotencyMode: 'keepFirst' },
        ]
        return this.#call(what, place, async () => {
          for (const call of once ? [values, repeat] : [values])
            await postgres.enqueue(place.transaction, service, call)
          return 'sent'
        })
      }
      const write = sender[isEvent(name) ? 'publish' : 'send']
      return this.#call(what, place, async () => {
        const { id, outcome } = await write(contract, message, options)
        if (name === 'job' && hasJobs(this.release))
          this.#environment.journal.jobs.push({
            id,
            service,
            label: place.label,
            scope: place.scope,
            answers: [],
          })
        return outcome
      })
    }
    this.process.assertAlive()
    const places = Array.from({ length: batchOf }, (_, n) => ({
      ...place,
      label: `${place.label}.${String(n)}`,
    }))
    const unscripted = { ...operation, followUps: [], parts: [], fails: [], busyMs: 0 }
    delete unscripted.failsForGood
    const entries = places.map((own, n) => this.#entry(n === 0 ? operation : unscripted, own))
    // The journal gets all calls before the write starts.
    const receipts = Promise.withResolvers<readonly { outcome: string }[]>()
    const calls = places.map((own, n) =>
      this.#call(what, own, async () => String((await receipts.promise)[n]?.outcome)),
    )
    receipts.resolve(
      isEvent(name) ? publishBatch(sender, contract, entries) : sendBatch(sender, contract, entries),
    )
    await Promise.all(calls)
    const { world, journal } = this.#environment
    if (batchOf >= 100 && place.transaction && world.postgres)
      journal.lockCounts.push({
        label: place.label,
        locks: await world.postgres.countLocks(place.transaction),
      })
  }

  #entry(operation: Send, { label, context, tenantId: inherited }: Place) {
    const { key, once, tenantId = inherited, priority, delay } = operation
    const { scripts, journal, world } = this.#environment
    if (delay && !journal.dueMs.has(label)) journal.dueMs.set(label, world.clock.monotonic() + delayMs)
    const script = scripts.get(label) ?? { ...operation, messageId: randomUUID(), failed: new Map() }
    scripts.set(label, script)
    const body =
      label
        .split('>')
        .at(-1)
        ?.replace(/^[^.]*/u, '') ?? ''
    const identity = once === 'messageId' ? { messageId: script.messageId } : { idempotency: { key: label } }
    const options = {
      headers: { label },
      ...(key && { orderingKey: key }),
      ...(priority && { priority }),
      ...(tenantId && { tenantId }),
      ...(delay === 'afterMs' && { afterMs: delayMs }),
      ...(delay === 'at' && { at: new Date(world.clock.now() + delayMs) }),
      ...(once && (context ? { sendKey: body } : identity)),
    }
    return { message: operation.body ?? body, options }
  }

  async #call(
    what: Pick<Call, 'method' | 'contract' | 'key' | 'receivers' | 'priority' | 'tenantId' | 'skipsOverlap'>,
    { label, scope }: Place,
    act: () => Promise<string>,
  ): Promise<void> {
    const { journal, world } = this.#environment
    this.process.assertAlive()
    const call: Call = { ...journal.begin(), ...what, label, scope, service: this.release.service, endMs: 0 }
    journal.calls.push(call)
    try {
      call.answer = await act()
    } catch (error) {
      if (this.process.isAlive) call.answer = 'refused'
      throw error
    } finally {
      call.end = journal.step()
      call.endMs = world.clock.monotonic()
    }
  }

  /** The caller catches a scripted failure and continues. */
  async #transact(operation: Extract<Operation, { transaction: unknown }>, outer: Place): Promise<void> {
    const { journal, world } = this.#environment
    const { transaction: operations, parallel, throws } = operation
    const independent = operation.independent === true && !outer.label.includes('>')
    const scope = journal.beginScope(independent ? undefined : outer.scope)
    // In a transactional handler, this is shared code that knows only the bus.
    const context = outer.scope && outer.context && 'transaction' in outer.context ? undefined : outer.context
    let branches: Promise<void>[] = []
    const work = async (transaction: unknown): Promise<void> => {
      const place = { ...outer, scope, transaction, context, ...(independent && { skipsLocks: true }) }
      await world.writeRow(this.release.service, transaction, scope.start)
      if (!parallel) await this.perform(operations, place)
      else
        branches = operations.map(async (one, index) => {
          if (throws && index > 0) await this.process.sleep(10)
          await this.operate(one, { ...place, label: `${place.label}.${String(index)}` })
        })
      await Promise.all([...branches, ...(throws ? [Promise.reject(scripted)] : [])])
      scope.workEnd = journal.step()
    }
    try {
      await this.bus.transaction(work, { independent, tenantId: outer.tenantId })
      scope.result = 'resolved'
    } catch (error) {
      if (this.process.isAlive) scope.result = 'rejected'
      if (error !== scripted) throw error
    } finally {
      scope.end = journal.step()
      await Promise.allSettled(branches)
    }
  }

  /** Records an error, unless a crash explains it, or transactions that lock two timers or rows in opposite orders. */
  report(error: unknown): void {
    if (this.process.isAlive && !isDeadlock(error)) this.#environment.journal.errors.push(String(error))
  }
}

/** Whether a transaction has an independent one inside, whose messages each try would rightly send anew. */
function commitsInPart({ transaction }: Extract<Operation, { transaction: unknown }>): boolean {
  return transaction.some((one) => 'transaction' in one && (one.independent === true || commitsInPart(one)))
}
