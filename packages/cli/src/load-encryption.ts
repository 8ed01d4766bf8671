import type { EncryptionOptions } from '@litebus/core'
import type { OperationsOptions } from '@litebus/operations'
import { loadExport } from './load-export.ts'
import type { Settings } from './settings.ts'

/** The `encryption` option of the operations API, from the module that the settings name. */
export async function loadEncryption({
  encryption: path,
}: Settings): Promise<Pick<OperationsOptions, 'encryption'>> {
  return path === undefined ? {} : { encryption: (await loadExport('encryption', path)) as EncryptionOptions }
}
