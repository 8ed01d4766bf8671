/* Histories for the states that generated commands rarely reach. Each runs on every store. */
import { backlogs } from './backlogs.ts'
import { claims } from './claims.ts'
import { contention } from './contention.ts'
import { failures } from './failures.ts'
import { features } from './features.ts'
import { incidents } from './incidents.ts'
import { loans } from './loans.ts'
import { sagas } from './sagas.ts'
import { triggers } from './triggers.ts'
import { trips } from './trips.ts'
import { workers } from './workers.ts'

export const scenarios = {
  contention,
  claims,
  failures,
  backlogs,
  features,
  sagas,
  loans,
  triggers,
  workers,
  incidents,
  trips,
}
