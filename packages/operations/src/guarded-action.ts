import { operationsOf } from './operations.ts'
import { readOptions, type Context, type OperationsOptions } from './options.ts'
import { withPartitionFanOut } from './partitions/coverage.ts'

/**
 * Creates an action that has a permission of its own. It reaches all partitions, and `build` gets the redrive guard.
 *
 * @throws OptionsError naming every fault.
 */
export function createGuardedAction<T extends Record<'preview' | 'act', unknown>>(
  options: OperationsOptions,
  build: (context: Context, refusalOfGuard: () => Promise<string | undefined>) => T,
): Pick<T, 'preview' | 'act'> {
  const { preview, act } = withPartitionFanOut(readOptions(options), (context) => {
    const operations = operationsOf(context)
    return { ...operations, ...build(context, () => operations.redriveRefusal()) }
  })
  return { preview, act }
}
