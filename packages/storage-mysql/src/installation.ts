import { noTelemetry, systemClock, type Logger, type Telemetry } from '@litebus/core'
import { SuspectGate, type Axis, type GivenUpLog } from '@litebus/core/adapter'
import { createGivenUpLog, unrecorded } from '@litebus/core/internal'
import type { Context } from './database/context.ts'
import { createDatabase, type Database } from './database/database.ts'
import { inboxRules } from './jobs/inbox-rules.ts'
import { Claims } from './lease/claims.ts'
import type { ResolvedOptions } from './options.ts'
import { createConnections, type Connections } from './pool/connections.ts'
import { createSchema, type Schema } from './schema/schema-manager.ts'
import { createOwnerSession, type OwnerSession } from './signal/owner-session.ts'
import { createWorkSignals, type WorkSignals } from './signal/work-signal.ts'
import { namesOf, type Names } from './sql/names.ts'

/** The tables of one service, and what this process keeps for them. The storages of all libraries share it. */
export interface Installation extends Readonly<Record<Axis, Context>> {
  readonly names: Names
  readonly schema: Schema
  readonly signals: WorkSignals
  readonly sessions: OwnerSession
  readonly suspects: SuspectGate
  readonly claims: Readonly<Record<Axis, Claims>>
}

/** What one call of `mysqlStorage` has opened. */
export interface Server {
  readonly options: ResolvedOptions
  readonly logger: Logger
  readonly connections: Connections
  readonly database: Database
  readonly givenUp: Readonly<Record<Axis, GivenUpLog>>
  /** Adopts the telemetry of a processor or bus, to count dropped messages and to open connections without spans. */
  readonly recordedBy: (telemetry: Telemetry) => void
  installation(prefix: string): Installation
  close(): Promise<void>
}

/** Connects when it is first used. */
export function openServer(options: ResolvedOptions): Server {
  const { logger, statementTimeoutMs, maintenanceTimeoutMs, ownerTimeoutMs } = options
  let recorder = noTelemetry
  const telemetry: Telemetry = {
    ...noTelemetry,
    count(...counted) {
      recorder.count(...counted)
    },
    unrecorded: (work, ended) => unrecorded(recorder, work, ended),
  }
  const connections = createConnections(options, telemetry)
  const database = createDatabase(connections, {
    pool: connections.own,
    reserve: 0,
    limitMs: statementTimeoutMs,
  })
  const maintenance = createDatabase(connections, {
    pool: connections.own,
    reserve: 2,
    limitMs: maintenanceTimeoutMs,
    lockedReadMs: statementTimeoutMs,
  })
  const probes = createDatabase(connections, {
    pool: connections.probes,
    reserve: 0,
    limitMs: statementTimeoutMs,
  })
  // A heartbeat that gets no answer has to be repeated on a new connection before its session runs out.
  const heartbeatMs = Math.min(statementTimeoutMs, 0.4 * ownerTimeoutMs)
  const onLifeline = createDatabase(connections, {
    pool: connections.lifeline,
    reserve: 0,
    limitMs: heartbeatMs,
  })
  const lifeline: Database = {
    ...onLifeline,
    transaction: (doing, work, attempts) =>
      onLifeline.transaction(
        doing,
        (own) => connections.assertLifelineFree(own.run).then(() => work(own)),
        attempts,
      ),
  }
  const installations = new Map<string, Installation>()
  const givenUp = {
    inbox: createGivenUpLog({ logger, telemetry, clock: systemClock, scope: 'LiteBus.Inbox' }),
    outbox: createGivenUpLog({ logger, telemetry, clock: systemClock, scope: 'LiteBus.Outbox' }),
  }

  function install(prefix: string): Installation {
    const names = namesOf(options.schema, prefix)
    const { closed, kill } = connections
    const schema = createSchema({
      database,
      maintenance,
      names,
      logger,
      limitMs: maintenanceTimeoutMs,
      closed,
      singleWriter: options.singleWriter,
    })
    const signals = createWorkSignals(database, names, options.idlePollMs)
    const contextOf = (axis: Axis): Context => ({
      ...{
        axis,
        t: names[axis],
        inbox: names.inbox,
        database,
        maintenance,
        probes,
        kill,
        logger,
        ready: schema.ready,
      },
      rules: axis === 'inbox' ? inboxRules : undefined,
      wake(group) {
        signals.raise(axis, group)
      },
      wakeSoon(group) {
        signals.raiseSoon(axis, group)
      },
    })
    const onChange = (): void => {
      signals.raise('inbox')
      signals.raise('outbox')
    }
    const [inbox, outbox] = [contextOf('inbox'), contextOf('outbox')]
    const suspects = new SuspectGate({ patienceMs: options.suspectPatienceMs, onChange })
    return {
      ...{ names, schema, signals, inbox, outbox, suspects },
      sessions: createOwnerSession(lifeline, names.inbox, ownerTimeoutMs),
      claims: { inbox: new Claims(inbox, suspects), outbox: new Claims(outbox, suspects) },
    }
  }

  let closing: Promise<void> | undefined
  return {
    ...{ options, logger, connections, database, givenUp },
    recordedBy(given) {
      if (recorder === noTelemetry) recorder = given
    },
    installation(prefix) {
      const installation = installations.get(prefix) ?? install(prefix)
      installations.set(prefix, installation)
      return installation
    },
    close() {
      for (const { signals, sessions } of installations.values()) {
        signals.close()
        sessions.close()
      }
      for (const log of Object.values(givenUp)) log.close()
      return (closing ??= connections.close())
    },
  }
}
