import { pathToFileURL } from 'node:url'
import { errorType } from '@litebus/core/adapter'
import type { OperationsOptions } from '@litebus/operations'
import type { Settings } from './settings.ts'
import { UsageError } from './usage-error.ts'

type Option = Pick<OperationsOptions, 'encryption'>

/** The `encryption` option of the operations API, from the module that the settings name. */
export async function loadEncryption({ encryption: path }: Settings): Promise<Option> {
  if (path === undefined) return {}
  // The text of the error could quote a key, and so could the path.
  const { encryption } = (await import(pathToFileURL(path).href).catch((error: unknown) => {
    throw new UsageError(
      `expected --encryption to be a module, found ${errorType(error)}: run it with node to see why`,
    )
  })) as Option
  if (encryption !== undefined) return { encryption }
  throw new UsageError(
    `expected ${path} to export encryption, found no such export: export the option of the bus under that name`,
  )
}
