import type { SagaKey } from '@litebus/core/adapter'
import { nameOf } from '../sql/literals.ts'

/** The primary key of a saga instance. */
export function sagaNameOf({ saga, key, tenantId = '' }: SagaKey): string {
  return nameOf(saga, key, tenantId)
}
