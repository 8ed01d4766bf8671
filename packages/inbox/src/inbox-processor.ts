import { OptionsError, type AnyMessageHandler, type MessageStore } from '@litebus/core'
import {
  createGivenUpLog,
  createHandlerRegistry,
  isolateLogger,
  isolateTelemetry,
  rangeFaults,
  readOptions,
  storeRule,
  withDefaults,
  type OptionShape,
} from '@litebus/core/adapter'
import {
  createProcessor,
  processorStoreRule,
  processorTuningShape,
  type Processor,
  type ProcessorTuning,
} from '@litebus/processing'
import { createHandlerDispatcher } from './handler-dispatcher.ts'
import { recordedDispatcher } from './recorded-dispatcher.ts'

/** Options of {@link createInboxProcessor}. */
export interface InboxProcessorOptions<TTransaction> extends ProcessorTuning {
  /** The inbox of a storage. */
  readonly store: MessageStore<TTransaction>
  /** Handlers, one per contract and version. */
  readonly handlers: readonly AnyMessageHandler<TTransaction>[]
}

const shape: OptionShape<InboxProcessorOptions<never>> = {
  ...processorTuningShape,
  store: storeRule('inbox', processorStoreRule),
  handlers: 'list',
}

/**
 * Builds the processor that runs handlers for accepted messages.
 *
 * @throws OptionsError when the store is not an inbox, or handlers or options are not valid.
 */
export function createInboxProcessor<TTransaction>(given: InboxProcessorOptions<TTransaction>): Processor {
  const { handlers, ...options } = readOptions('inbox processor', given, { shape })
  // The processor checks the ranges of its own options.
  const faults = rangeFaults('', options, { store: shape.store })
  if (faults.length > 0) throw new OptionsError('inbox processor', faults)
  const registry = createHandlerRegistry(handlers)
  const handled = new Set(handlers.map(({ contract }) => contract.name))
  const unknown = options.contracts?.filter((name) => !handled.has(name)) ?? []
  if (unknown.length > 0) {
    throw new OptionsError('inbox processor', [
      `expected contracts to name those of the handlers (${[...handled].join(', ')}), found ${unknown.map(String).join(', ')}`,
    ])
  }
  const { clock, telemetry, logger: givenLogger } = withDefaults(given, shape)
  const logger = isolateLogger(givenLogger)
  const givenUp = createGivenUpLog({
    logger,
    telemetry: isolateTelemetry(telemetry),
    scope: 'LiteBus.Inbox',
    clock,
  })
  const { classifier, store } = options
  const dispatcher = createHandlerDispatcher({ registry, store, clock, givenUp, logger, classifier })
  return createProcessor({
    ...options,
    dispatcher: recordedDispatcher(dispatcher, isolateTelemetry(telemetry)),
  })
}
