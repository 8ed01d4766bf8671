import { pathToFileURL } from 'node:url'
import { errorType } from '@litebus/core/adapter'
import { UsageError } from './usage-error.ts'

/** Imports an option of the bus from the module that the flag of the same name has given. */
export async function loadExport(
  name: 'encryption' | 'storage' | 'transport',
  path: string,
): Promise<unknown> {
  // The text of the error could quote a secret, and so could the path.
  const exports = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new UsageError(
      `expected --${name} to be a module, found ${errorType(error)}: run it with node to see why`,
    )
  })) as Readonly<Record<string, unknown>>
  if (exports[name] !== undefined) return exports[name]
  throw new UsageError(
    `expected ${path} to export ${name}, found no such export: export the option of the bus under that name`,
  )
}
