import type { Names } from '../sql/names.ts'
import { createTable } from './tables.ts'

/** The column `state` of a ticket. An unwoken ticket has the line of its priority there. */
export const TicketState = { woken: 3, running: 4 } as const

/** The statements of schema version 3. Each can be repeated, and packages that expect version 2 keep working after it. */
export function thirdVersion({ inbox }: Names): readonly string[] {
  return [
    // The steps that wait for the limits of a group, or use its slots. `seq` is the queue row of the job, `name` the name of
    // the step, and `generation` the lease under which it runs. `grp` is the limiting group, and `job_grp` the group of the
    // job. `doc` has what no query needs.
    createTable(`${inbox.ticket} (seq BIGINT, name BINARY(16), grp VARBINARY(64) NOT NULL, job_grp VARBINARY(64) NOT NULL, state TINYINT NOT NULL,
  limit_key VARBINARY(1024) NOT NULL, position INT NOT NULL, reserved_until BIGINT, generation BIGINT, doc BLOB NOT NULL,
  PRIMARY KEY (seq, name), KEY line (grp, state, limit_key, seq, position), KEY called (grp, reserved_until))`),
  ]
}
