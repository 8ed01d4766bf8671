import { pathToFileURL } from 'node:url'
import { errorType } from '@litebus/core/adapter'
import { processWide } from '@litebus/core/internal'
import { UsageError } from './usage-error.ts'

/** Imports the bus, or one of its options, from a module. For an option, the flag of the same name has given the path. */
export async function loadExport(
  name: 'bus' | 'encryption' | 'storage' | 'transport',
  path: string,
): Promise<unknown> {
  const [argument, what] =
    name === 'bus' ? ['the argument', 'the result of createBus'] : [`--${name}`, 'the option of the bus']
  // A bus in the module then leaves the log of its storage and its transport on standard error.
  processWide('commandLine', () => ({ isRunning: false })).isRunning = true
  // The text of the error could quote a secret, and so could the path.
  const exports = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new UsageError(
      `expected ${argument} to be a module, found ${errorType(error)}: run it with node to see why`,
    )
  })) as Readonly<Record<string, unknown>>
  if (exports[name] !== undefined) return exports[name]
  throw new UsageError(
    `expected ${path} to export ${name}, found no such export: export ${what} under that name`,
  )
}
