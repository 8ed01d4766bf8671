/* `@litebus/nestjs/testing` */
import type { INestApplicationContext } from '@nestjs/common'
import { createTestBus, type TestBus, type TestBusOptions, type TestMessageBus } from '@litebus/bus/testing'
import { InvalidOperationError, silentLogger } from '@litebus/core'
import { definedOptions } from '@litebus/core/internal'
import { busFactoryToken, BusRuntime, type BusFactory } from './runtime.ts'
import type { LiteBusModuleOptions } from './types.ts'

/**
 * Replaces the bus of a `Test.createTestingModule` with a test bus. It has the options of the application and
 * `overrides`, and does not use the application's storage and transport.
 */
export function withTestBus<Builder, TTransaction>(
  builder: { overrideProvider(token: string): { useValue(value: unknown): Builder } },
  overrides: TestBusOptions<TTransaction> = {},
): Builder {
  const { strict, ...ofBus } = overrides
  const { storage, logger } = ofBus
  const factory: BusFactory = {
    adapt(options) {
      // The storage in memory cannot join the transactions of a database.
      const detached = storage === undefined && typeof options.transactionHost === 'object'
      return {
        ...options,
        ...(detached && { transactionHost: false, requireTransaction: false }),
        logger: silentLogger,
        ...(ofBus as Partial<LiteBusModuleOptions>),
      }
    },
    create: (options) =>
      createTestBus(definedOptions<TestBusOptions<unknown>>({ ...options, storage, logger, strict })),
  }
  return builder.overrideProvider(busFactoryToken).useValue(factory)
}

/**
 * The test bus of an initialized testing module or application.
 *
 * @throws InvalidOperationError before `init()`, or without {@link withTestBus}.
 */
export function getTestBus<TTransaction = unknown>(
  app: Pick<INestApplicationContext, 'get'>,
): TestMessageBus<TTransaction>
/** Never chosen for a call. It keeps `ReturnType<typeof getTestBus>` a type that a fake can implement. */
export function getTestBus<TTransaction = unknown>(
  app: Pick<INestApplicationContext, 'get'>,
): TestBus<TTransaction>
export function getTestBus<TTransaction = unknown>(
  app: Pick<INestApplicationContext, 'get'>,
): TestMessageBus<TTransaction> {
  const bus = app.get(BusRuntime).bus()
  if ('deliver' in bus) return bus as TestMessageBus<TTransaction>
  throw new InvalidOperationError(
    'expected a test bus, found the bus of the application; call withTestBus(Test.createTestingModule(…)) before compile()',
  )
}
