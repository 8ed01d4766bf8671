import { silentLogger } from '@litebus/core'
import type { OperationsOptions } from '@litebus/operations'
import { loadEncryption } from '../load-encryption.ts'
import { credentialsOf } from '../settings.ts'
import type { Invocation } from './invocation.ts'

/** The options with which a command opens a part of the operations API. */
export async function operationsOptionsOf({
  storage,
  settings,
}: Pick<Invocation, 'storage' | 'settings'>): Promise<OperationsOptions> {
  return { storage, logger: silentLogger, ...credentialsOf(settings), ...(await loadEncryption(settings)) }
}
