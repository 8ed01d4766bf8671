import type { Axis } from '@litebus/core/adapter'
import type { Schema } from '../schema/schema-manager.ts'
import type { Tables } from '../sql/names.ts'
import type { Database } from './database.ts'

/** What the parts of one store share. */
export interface Context {
  readonly axis: Axis
  readonly t: Tables
  readonly database: Database
  /** For administrative statements. It has a longer time limit, and cannot take the last connections. */
  readonly maintenance: Database
  /** Every call awaits this before it touches a table. */
  readonly ready: Schema['ready']
  /** Wakes the processors of a group in this process, or those of all groups. */
  readonly wake: (group?: string) => void
}
