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
  const output = divertOutput()
  try {
    return await withIdleBus(
      path,
      async (bus) => {
        const { encryption } = (await internalsOf(bus)?.sendDrafts()) ?? {}
        output.restore()
        return work({ bus, ...(encryption && { encryption }) })
      },
      'send',
    )
  } finally {
    output.restore()
  }
}
