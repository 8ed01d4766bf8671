import { OptionsError } from '@litebus/core'
import type kafkajs from 'kafkajs'
import { registerZstd } from './codecs.ts'

/** The KafkaJS module. */
export type KafkaJs = typeof kafkajs

/**
 * Loads KafkaJS, an optional peer dependency. Bundlers follow a literal `import()`, and the CommonJS build turns it
 * into `require`.
 *
 * @throws OptionsError if it is not installed.
 */
export async function loadKafkaJs(): Promise<KafkaJs> {
  try {
    const loaded = (await import('kafkajs')).default
    registerZstd(loaded)
    return loaded
  } catch (error) {
    if (!String((error as { readonly code?: unknown }).code).endsWith('MODULE_NOT_FOUND')) throw error
    throw new OptionsError('kafkaTransport', [
      'expected the package kafkajs for the option brokers, found none: run npm install kafkajs, or pass a client',
    ])
  }
}
