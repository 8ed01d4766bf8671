import { OptionsError } from '@litebus/core'
import type kafkajs from 'kafkajs'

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
    return (await import('kafkajs')).default
  } catch (error) {
    if (!String((error as { readonly code?: unknown }).code).endsWith('MODULE_NOT_FOUND')) throw error
    throw new OptionsError('kafkaTransport', [
      'expected the package kafkajs for the option brokers, found none: run npm install kafkajs, or pass a client',
    ])
  }
}

/** Throws unless the codec is registered. KafkaJS would fail each write instead, with an ambiguous outcome. */
export function assertCodec({ CompressionCodecs }: KafkaJs, compression = 0): void {
  if (compression === 0) return
  const codecs = CompressionCodecs as Readonly<Record<number, (() => unknown) | undefined>>
  try {
    if (codecs[compression]?.() !== undefined) return
  } catch {
    // KafkaJS lists the codec but does not implement it.
  }
  throw new Error(
    `expected a codec for compression ${String(compression)}, found none; register it in CompressionCodecs of kafkajs`,
  )
}
