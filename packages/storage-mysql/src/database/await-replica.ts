/*
 * Makes a call that has changed nothing wait for the semi-synchronous replica, as a write would.
 *
 * A repeated call finds the row of its first attempt, and reports success without a write. But the source shows a row that
 * its replica lacks if the wait for the replica was interrupted: by a restart of the source, or on MariaDB by a KILL. A
 * failover would then lose a message that the repeated call has confirmed.
 *
 * So such a call inserts a row and deletes it again. That puts its transaction into the binary log, and makes its commit
 * wait for the replica. The replica receives the log in order, so it then has the earlier row too.
 */
import { randomUUID } from 'node:crypto'
import type { Context } from './context.ts'
import { errors, ifServerSays } from '../errors/server-errors.ts'
import { binary, deleteFrom } from '../sql/literals.ts'
import type { Tables } from '../sql/names.ts'

/** The statements that make the commit of their transaction wait until the replica has every row that is visible now. */
export function awaitingReplica({ cell }: Tables): readonly string[] {
  const name = binary(randomUUID())
  return [`INSERT INTO ${cell} (name) VALUES (${name})`, deleteFrom(cell, 'name', [name])]
}

/**
 * Runs those statements in a transaction of their own, so that it resolves only once the replica has the rows. A user that may
 * only read does not wait, because it cannot have made a change that it now repeats.
 */
export async function awaitReplicaAlone({ t, database, ready }: Context): Promise<void> {
  await ready()
  await database
    .transaction('begin a change for an operator', ({ defer }) => {
      awaitingReplica(t).forEach(defer)
      return Promise.resolve()
    })
    .catch(ifServerSays([errors.tableAccessDenied], undefined))
}
