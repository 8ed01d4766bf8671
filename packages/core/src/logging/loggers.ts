import type { Logger } from '../ports/logger.ts'

const write = (level: 'warn' | 'error'): Logger['warn'] => {
  return (message, fields) => {
    console[level](`LiteBus: ${message}`, ...(fields === undefined ? [] : [JSON.stringify(fields)]))
  }
}

/** Writes warnings and errors to the console, one line each: the default. */
export const consoleLogger: Logger = Object.freeze({
  debug: () => undefined,
  info: () => undefined,
  warn: write('warn'),
  error: write('error'),
})

/** A logger that drops everything. */
export const silentLogger: Logger = Object.freeze({
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
})
