import { OptionsError } from '@litebus/core'
import type { ResolvedOptions } from '../options.ts'

/**
 * The option `isolation`. It has no default, because each level breaks some programs that are correct at the other.
 *
 * @throws OptionsError if the option is missing.
 */
export function isolationOf({ isolation }: ResolvedOptions): NonNullable<ResolvedOptions['isolation']> {
  if (isolation !== undefined) return isolation
  throw new OptionsError('mysqlStorage', [
    "expected the option isolation, found none: pass isolation: 'read committed' for handlers that behave as on PostgreSQL, or 'repeatable read' if they lock missing rows with FOR UPDATE",
  ])
}
