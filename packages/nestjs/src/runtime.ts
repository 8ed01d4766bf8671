import { AsyncLocalStorage } from 'node:async_hooks'
import {
  checkWorkflows,
  createBus,
  type BusOptions,
  type CheckWorkflowsOptions,
  type MessageBus,
  type WorkflowReport,
} from '@litebus/bus'
import { InvalidOperationError, OptionsError } from '@litebus/core'
import { optionFaults } from '@litebus/core/adapter'
import { checkCommand } from '@litebus/core/internal'
import type { ModulesContainer } from '@nestjs/core'
import { busOptionsOf } from './bus-options.ts'
import { blameMethods, checkMethods } from './check-methods.ts'
import { discoverMethods, hasTransactionHost } from './discovery.ts'
import { discoverSagas } from './sagas.ts'
import { checkHost } from './transaction-host.ts'
import type { LiteBusModuleOptions } from './types.ts'

/** Token of the {@link BusFactory}, which tests override. */
export const busFactoryToken = 'LiteBusFactory'

/** Creates the bus of the module. */
export interface BusFactory {
  /** Changes the options of the application after they were checked. */
  readonly adapt?: (options: LiteBusModuleOptions) => LiteBusModuleOptions
  readonly create: (options: BusOptions<unknown>) => MessageBus<unknown> | Promise<MessageBus<unknown>>
}

/** Owns the bus, which can be created only after the providers that inject it, because they are its handlers. */
export class BusRuntime {
  readonly #options: LiteBusModuleOptions
  readonly #modules: ModulesContainer
  readonly #factory: BusFactory
  #autoStart = true
  #bus: MessageBus<unknown> | undefined
  /** The bus whose workflows are being checked. They may use the injected bus although `init` has not run. */
  readonly #checked = new AsyncLocalStorage<MessageBus<unknown>>()

  constructor(options: LiteBusModuleOptions, modules: ModulesContainer, factory: BusFactory) {
    this.#options = options
    this.#modules = modules
    this.#factory = factory
  }

  bus(): MessageBus<unknown> {
    const bus = this.#bus ?? this.#checked.getStore()
    if (bus !== undefined) return bus
    throw new InvalidOperationError(
      'expected an initialized application, found the bus used earlier; use it in onModuleInit or later instead of a constructor or factory, and call init() on a testing module',
    )
  }

  /** The bus or, before the application is initialized, one like it that is never started. */
  async preview(): Promise<MessageBus<unknown>> {
    return this.#bus ?? (await this.#create({ create: createBus })).bus
  }

  /** Implements `checkWorkflows` for the injectable bus, also before the application is initialized. */
  async checkWorkflows(options: CheckWorkflowsOptions): Promise<WorkflowReport> {
    const bus = await this.preview()
    return this.#checked.run(bus, () => checkWorkflows(bus, options))
  }

  async #create(factory: BusFactory): Promise<{ bus: MessageBus<unknown>; options: LiteBusModuleOptions }> {
    const faults = moduleFaults(this.#options, this.#modules)
    if (faults.length > 0) throw new OptionsError('LiteBusModule', faults)
    const methods = discoverMethods(this.#modules)
    checkMethods(this.#options, methods)
    const { autoStart = true, ...options } = factory.adapt?.(this.#options) ?? this.#options
    this.#autoStart = autoStart
    const sagas = discoverSagas(this.#modules).concat(options.sagas ?? [])
    try {
      return { bus: await factory.create(busOptionsOf({ ...options, sagas }, methods)), options }
    } catch (error) {
      blameMethods(error, options, methods)
      throw error
    }
  }

  async onModuleInit(): Promise<void> {
    const { bus, options } = await this.#create(this.#factory)
    this.#bus = bus
    const { transactionHost = false } = options
    try {
      await this.#bus.prepare()
      // `checkHost` tries a write, which `litebus check-workflows` must not make.
      if (transactionHost !== false && checkCommand.current === undefined)
        await checkHost(transactionHost, this.#bus.storage)
    } catch (error) {
      await this.stop()
      throw error
    }
  }

  async start(): Promise<void> {
    if (this.#autoStart) await this.bus().start()
  }

  async stopHandlers(): Promise<void> {
    await this.#bus?.stopHandlers()
  }

  async stop(): Promise<void> {
    await this.#bus?.stop()
  }
}

function moduleFaults(
  options: LiteBusModuleOptions | undefined,
  modules: ModulesContainer,
): readonly string[] {
  if ([...modules.values()].filter((module) => module.hasProvider(BusRuntime)).length > 1)
    return [
      'expected one call of forRoot or forRootAsync, found several; keep one, since the module is global',
    ]
  if (options?.storage === undefined) return ['expected options with a storage, found none']
  const { transactionHost, autoStart } = options
  const faults = optionFaults('', { autoStart }, { shape: { autoStart: 'boolean?' } })
  if (faults.length > 0) return faults
  if (transactionHost === false) return []
  if (transactionHost !== undefined)
    return optionFaults(
      '',
      { transactionHost },
      { shape: { transactionHost: { members: ['isTransactionActive', 'withTransaction'] } } },
    )
  if (!hasTransactionHost(modules)) return []
  return [
    'expected transactionHost in an application with @nestjs-cls/transactional, found none, so messages would outlive a rollback; inject TransactionHost in forRootAsync and pass it, or pass false',
  ]
}
