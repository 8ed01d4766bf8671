import type { MessageBus } from '@litebus/bus'
import type { OperationsOptions } from '@litebus/operations'
import { internalsOf } from '@litebus/processing/internal'
import { divertOutput } from './divert-output.ts'
import { withIdleBus } from './load-bus.ts'

/** Calls `work` with the idle bus of `--bus` and its encryption, or with neither. What the module prints as it loads goes to standard error. */
export async function withSendingBus<T>(
  path: string | undefined,
  work: (options: Pick<OperationsOptions, 'bus' | 'encryption'>) => Promise<T>,
): Promise<T> {
  if (path === undefined) return work({})
  using output = divertOutput()
  const withBus = async (bus: MessageBus): Promise<T> => {
    const { encryption } = (await internalsOf(bus)?.sendDrafts()) ?? {}
    output[Symbol.dispose]()
    return work({ bus, ...(encryption && { encryption }) })
  }
  return await withIdleBus(path, withBus, 'send')
}
