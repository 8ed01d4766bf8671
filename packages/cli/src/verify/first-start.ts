import type { MessageBus } from '@litebus/bus'
import type { ServiceTopology } from '@litebus/core/adapter'

/** The first start of a service. It pauses before it creates its objects, so that the report can show its stages. */
export class FirstStart {
  /** The service's topology, whose `apply` does not pause. */
  readonly topology: ServiceTopology
  readonly #paused = Promise.withResolvers<undefined>()
  readonly #resumed = Promise.withResolvers<undefined>()
  readonly #created: Promise<void>
  #starting: Promise<unknown> | undefined
  #hasApplied = false

  constructor(topology: ServiceTopology) {
    this.topology = topology
    this.#created = this.#resumed.promise.then(() => topology.apply())
    this.#created.catch(() => undefined)
  }

  /** Replaces `apply` for the bus. A failure is final: a retry in the background could outlast the cleanup. */
  async apply(): Promise<void> {
    const isRepeated = this.#hasApplied
    this.#hasApplied = true
    this.#paused.resolve(undefined)
    await this.#created
    if (isRepeated) await this.topology.apply()
  }

  /** Starts the bus, and resolves when it is about to create its objects. */
  async begin(bus: MessageBus): Promise<void> {
    await Promise.race([this.#paused.promise, (this.#starting ??= bus.start())])
  }

  /** Lets the bus create its objects, and resolves when it has. */
  create(): Promise<void> {
    this.#resumed.resolve(undefined)
    return this.#created
  }

  /** Resolves when the bus has started. */
  async finish(): Promise<void> {
    await this.#starting
  }

  /** Fails a start that has not begun to create its objects. */
  cancel(): void {
    this.#resumed.reject(new Error('the test has ended'))
  }
}
