import { AsyncLocalStorage } from 'node:async_hooks'
import { processWide } from '../../util/process/process-wide.ts'

/** The handler group of the calling code, to which a storage charges the connections that this code takes. `bus` tells buses apart. */
export const callingGroup: AsyncLocalStorage<{ readonly bus: object; readonly group: string }> = processWide(
  'callingGroup',
  () => new AsyncLocalStorage(),
)
