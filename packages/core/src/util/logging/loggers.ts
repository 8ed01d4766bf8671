import type { Logger } from '../../ports/runtime/logger.ts'
import { processWide } from '../process/process-wide.ts'

/** Escapes what `JSON.stringify` leaves: C1 controls, line separators and changes of text direction. */
const escapeControls = (json: string): string =>
  json.replaceAll(
    /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )

const write = (level: 'warn' | 'error'): Logger['warn'] => {
  return (message, fields) => {
    console[level](
      `LiteBus: ${message}`,
      ...(fields === undefined ? [] : [escapeControls(JSON.stringify(fields))]),
    )
  }
}

/** Writes warnings and errors to the console, one line each: the default. */
export const consoleLogger: Logger = processWide('consoleLogger', () =>
  Object.freeze({
    debug: () => undefined,
    info: () => undefined,
    warn: write('warn'),
    error: write('error'),
  }),
)

/** A logger that drops everything. */
export const silentLogger: Logger = processWide('silentLogger', () =>
  Object.freeze({
    debug: () => undefined,
    info: () => undefined,
    warn: () => undefined,
    error: () => undefined,
  }),
)
