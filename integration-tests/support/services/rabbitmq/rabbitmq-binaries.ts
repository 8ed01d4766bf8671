import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'

export interface RabbitmqBinaries {
  readonly server: string
  readonly ctl: string
  readonly epmd: string
}

const prefixVariable = 'LITEBUS_TEST_RABBITMQ'

/** The installation that the environment selects: a conda prefix or an unpacked generic release. */
export function selectedRabbitmq(): string | undefined {
  return process.env[prefixVariable] === '' ? undefined : process.env[prefixVariable]
}

/**
 * The programs of the selected RabbitMQ, or else of any installed one.
 *
 * @throws Error if the selected installation lacks them, so that tests never run on another version unnoticed.
 */
export function findRabbitmqBinaries(): RabbitmqBinaries | undefined {
  const path = (process.env.PATH ?? '').split(delimiter)
  const prefix = selectedRabbitmq()
  // Debian's wrappers in /usr/sbin switch user and drop the environment, so the folder behind them comes first.
  const folders =
    prefix === undefined
      ? ['/usr/lib/rabbitmq/bin', '/opt/homebrew/sbin', '/usr/local/sbin', ...path]
      : ['lib/rabbitmq/sbin', 'sbin', 'bin'].map((folder) => join(prefix, folder))
  const server = locate('rabbitmq-server', folders)
  const ctl = locate('rabbitmqctl', folders)
  const epmd = locate('epmd', [...folders, ...path])
  if (server !== undefined && ctl !== undefined && epmd !== undefined) return { server, ctl, epmd }
  if (prefix === undefined) return undefined
  throw new Error(
    `expected rabbitmq-server, rabbitmqctl and epmd under ${prefix}, found at least one missing: correct or unset ${prefixVariable}`,
  )
}

function locate(program: string, folders: readonly string[]): string | undefined {
  return folders.map((folder) => join(folder, program)).find((path) => existsSync(path))
}
