import { createReadStream } from 'node:fs'
import process from 'node:process'
import { UsageError } from '../usage-error.ts'

/** Bounds the reading of a file. The limit of the service is checked afterwards. */
const maxInputBytes = 64 * 1024 * 1024

/** Reads a payload from a file, or without a path from standard input. */
export async function readPayloadFile(path: string | undefined): Promise<Buffer> {
  // The pages of this buffer take memory only when they are written, and the input is never held twice.
  const buffer = Buffer.allocUnsafeSlow(maxInputBytes)
  let size = 0
  try {
    for await (const chunk of path === undefined ? process.stdin : createReadStream(path)) {
      const bytes = chunk instanceof Uint8Array ? chunk : Buffer.from(chunk as string)
      size += bytes.byteLength
      if (size > maxInputBytes) break
      buffer.set(bytes, size - bytes.byteLength)
    }
  } catch {
    throw new UsageError(`expected a file at ${path ?? '-'}, found none that can be read`)
  }
  if (size <= maxInputBytes) return buffer.subarray(0, size)
  throw new UsageError(
    `expected a payload of at most ${String(maxInputBytes)} bytes, found more: send a reference to the data`,
  )
}
