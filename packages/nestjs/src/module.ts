/* eslint-disable @typescript-eslint/no-extraneous-class -- Nest identifies modules and providers by their class */
import type {
  DynamicModule,
  OnApplicationBootstrap,
  OnApplicationShutdown,
  OnModuleDestroy,
  OnModuleInit,
} from '@nestjs/common'
import { ModulesContainer } from '@nestjs/core'
import { createBus } from '@litebus/bus'
import { OptionsError } from '@litebus/core'
import { busInternalsKey } from '@litebus/processing/internal'
import { forwardedInternals } from './forwarded-internals.ts'
import { LiteBusHealthIndicator } from './health.ts'
import { busFactoryToken, BusRuntime, type BusFactory } from './runtime.ts'
import { LiteBusService, MessageBusService } from './service.ts'
import type { InjectedFactory, LiteBusModuleOptions } from './types.ts'

const optionsToken = 'LiteBusOptions'

/** Runs one bus in a NestJS application. The module is global: import it once, in any module and position. */
export class LiteBusModule {
  /** Configures the bus. The application closes `storage` and `transport` when it shuts down. */
  static forRoot<TTransaction>(options: LiteBusModuleOptions<TTransaction>): DynamicModule {
    return LiteBusModule.forRootAsync({ useFactory: () => options })
  }

  /** Configures the bus with options that depend on other providers. */
  static forRootAsync<TTransaction>(
    factory: InjectedFactory<LiteBusModuleOptions<TTransaction>>,
  ): DynamicModule {
    const { imports = [], inject = [], useFactory } = factory
    return {
      module: LiteBusModule,
      global: true,
      imports: [...imports, lifecycleModule],
      providers: [
        { provide: optionsToken, inject, useFactory },
        { provide: busFactoryToken, useValue: { create: createBus } satisfies BusFactory },
        {
          provide: BusRuntime,
          inject: [optionsToken, ModulesContainer, busFactoryToken],
          useFactory: (...args: ConstructorParameters<typeof BusRuntime>) => new BusRuntime(...args),
        },
        {
          provide: LiteBusService,
          inject: [BusRuntime],
          useFactory: (runtime: BusRuntime) =>
            Object.assign(new MessageBusService(() => runtime.bus()), {
              [busInternalsKey]: forwardedInternals(runtime),
            }),
        },
        { provide: MessageBusService, useExisting: LiteBusService },
        {
          provide: LiteBusHealthIndicator,
          inject: [LiteBusService],
          useFactory: (bus: LiteBusService) => new LiteBusHealthIndicator(bus),
        },
      ],
      exports: [BusRuntime, MessageBusService, LiteBusService, LiteBusHealthIndicator],
    }
  }
}

/** Starts and stops the bus. It is a separate module because its hooks run at the other end of each phase. */
class LiteBusLifecycleModule {}

const lifecycleModule: DynamicModule = {
  module: LiteBusLifecycleModule,
  providers: [
    {
      provide: 'LiteBusHooks',
      inject: [BusRuntime],
      useFactory: (
        runtime: BusRuntime,
      ): OnApplicationBootstrap & OnModuleDestroy & OnApplicationShutdown => ({
        onApplicationBootstrap: () => runtime.start(),
        onModuleDestroy: () => runtime.stopHandlers(),
        onApplicationShutdown: () => runtime.stop(),
      }),
    },
    {
      provide: 'LiteBusHookOrder',
      inject: [ModulesContainer],
      useFactory: (modules: ModulesContainer): OnModuleInit => {
        orderHooks(modules)
        return {
          onModuleInit: () => {
            requireSingleton(modules)
          },
        }
      },
    },
  ],
}

/**
 * Nest starts modules in descending distance from the root, and stops them in ascending distance. It sorts them after
 * it has created all providers. With these distances the bus exists before any hook of the application, and handlers
 * start after the last one and stop before the first.
 */
function orderHooks(modules: ModulesContainer): void {
  for (const module of modules.values()) {
    if (module.metatype === LiteBusModule) module.distance = Number.POSITIVE_INFINITY
    if (module.metatype === LiteBusLifecycleModule) module.distance = -1
  }
}

/** Nest calls no hooks of request-scoped providers, so such a bus would never start. */
function requireSingleton(modules: ModulesContainer): void {
  if (
    [...modules.values()].some(
      ({ providers }) => providers.get(BusRuntime)?.isDependencyTreeStatic() === false,
    )
  )
    throw new OptionsError('LiteBusModule', [
      'expected forRootAsync to inject only singletons, found a request-scoped provider; read values of the request from an AsyncLocalStorage in sendMiddleware',
    ])
}
