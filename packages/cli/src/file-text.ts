import { UsageError } from './usage-error.ts'

/**
 * Decodes the content of a file, without its byte order mark.
 *
 * @throws UsageError if it is not UTF-8.
 */
export function textOfFile(bytes: Uint8Array, name = 'the file'): string {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes)
  } catch {
    throw new UsageError(`expected ${name} to be in UTF-8, found another encoding: save the file as UTF-8`)
  }
}
