import type { LogFields, Logger } from '@litebus/core'
import { Logger as NestLogger } from '@nestjs/common'

/** Writes to the application's logger. Fields are appended as JSON, since Nest's loggers share no format for them. */
export function nestLogger(): Logger {
  const logger = new NestLogger('LiteBus')
  const at =
    (level: 'debug' | 'log' | 'warn' | 'error') =>
    (message: string, fields?: LogFields): void => {
      logger[level](fields === undefined ? message : `${message} ${JSON.stringify(fields)}`)
    }
  return { debug: at('debug'), info: at('log'), warn: at('warn'), error: at('error') }
}
