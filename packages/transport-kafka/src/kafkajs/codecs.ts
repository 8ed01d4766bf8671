import { promisify } from 'node:util'
import zlib from 'node:zlib'
import type kafkajs from 'kafkajs'

type KafkaJs = typeof kafkajs

/** Registers the zstd codec of Node, unless the application has registered one. */
export function registerZstd(kafkajs: KafkaJs): void {
  const { ZSTD } = kafkajs.CompressionTypes
  if (hasCodec(kafkajs, ZSTD)) return
  const [compress, decompress] = [promisify(zlib.zstdCompress), promisify(zlib.zstdDecompress)]
  const codec = { compress: ({ buffer }: { readonly buffer: Buffer }) => compress(buffer), decompress }
  kafkajs.CompressionCodecs[ZSTD] = () => codec
}

/** Throws unless the codec is registered. KafkaJS would fail each write instead, with an ambiguous outcome. */
export function assertCodec(kafkajs: KafkaJs, compression = 0): void {
  if (compression === 0 || hasCodec(kafkajs, compression)) return
  throw new Error(
    `expected a codec for compression ${String(compression)}, found none; register it in CompressionCodecs of kafkajs`,
  )
}

function hasCodec({ CompressionCodecs }: KafkaJs, compression: number): boolean {
  const codecs = CompressionCodecs as Readonly<Record<number, (() => unknown) | undefined>>
  try {
    return codecs[compression]?.() !== undefined
  } catch {
    // KafkaJS lists the codec but does not implement it.
    return false
  }
}
