import { tmpdir } from 'node:os'
import { InvalidOperationError } from '@litebus/core'

/** The dead letters that were read exceed the byte limit. */
export function tooMuch(
  source: string,
  { maxBytes, letters }: { readonly maxBytes: number; readonly letters: number },
): InvalidOperationError {
  return new InvalidOperationError(
    `expected at most ${String(maxBytes)} bytes of dead letters, found more in the first ${String(letters)} of ${source}: read fewer at a time, with a limit of ${String(Math.ceil(letters / 3))}`,
  )
}

/** The temporary file cannot be written. */
export function noRoomOnDisk(source: string, code: string): InvalidOperationError {
  return new InvalidOperationError(
    `Could not write dead letters of ${source} to a temporary file in ${tmpdir()} (${code}), so nothing was moved; free up space there, set TMPDIR to another folder, or read fewer at a time with a smaller limit`,
  )
}
