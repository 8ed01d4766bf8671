import { silentLogger } from '@litebus/core'
import { createOperations, type Operations, type OperationsOptions } from '@litebus/operations'
import { loadEncryption } from '../load-encryption.ts'
import { credentialsOf } from '../settings.ts'
import type { Invocation } from './invocation.ts'
import { cliWords } from '../words.ts'

/** Opens the operations API for a command. */
export async function openOperations(
  { storage, settings }: Pick<Invocation, 'storage' | 'settings'>,
  more: Partial<OperationsOptions> = {},
): Promise<Operations> {
  return createOperations({
    storage,
    logger: silentLogger,
    words: cliWords,
    ...credentialsOf(settings),
    ...(await loadEncryption(settings)),
    ...more,
  })
}
