import { silentLogger, type Logger } from '@litebus/core'

/** A logger that keeps each warning and error, with its fields, as one text. */
export function recordingLogger(): Logger & { readonly lines: readonly string[] } {
  const lines: string[] = []
  const keep = (...line: unknown[]): void => void lines.push(JSON.stringify(line))
  return { ...silentLogger, warn: keep, error: keep, lines }
}
