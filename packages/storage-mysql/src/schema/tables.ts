/*
 * The tables of schema version 1. The same text runs on MySQL and MariaDB.
 *
 * - Texts are binary, because even `utf8mb4_bin` takes 'a' and 'a ' for equal.
 * - Times are microseconds by the server's clock, because `DATETIME` has no time zone.
 * - A `BINARY(16)` is a UUID, or a name from `nameOf`.
 * - No secondary index is unique, because the check for a duplicate in such an index locks gaps.
 */
import { literal } from '../sql/literals.ts'
import type { Names, Tables } from '../sql/names.ts'

/**
 * The column `state` of a queue row. The index `lane` lists the rows of a key in this order: its run, the dead letter
 * that blocks it, and then the rows that wait. `aside` is a dead letter that blocks no key.
 */
export const State = { leased: 0, dead: 1, waiting: 2, aside: 3, done: 4 } as const

/** The column `line` of a queue row: the section of the index `line` in which the store finds the row. */
export const Line = {
  /** Waiting rows of each priority. Their `place` is the time at which they are due. */
  high: 0,
  normal: 1,
  low: 2,
  /** Waiting rows whose last lease has expired. They may have crashed their process. */
  lost: 3,
  /** The first waiting row of a key that has a dead letter. */
  blocked: 4,
  /** Rows behind another row of their key. No lease call reads them until that row wakes them. */
  asleep: 5,
  /** Their `place` is the time at which the lease expires, unless the side row has renewed it. */
  leased: 6,
  /** Rows that have ended, as in a transaction of the application, but for which the rules have not run yet. */
  ended: 7,
  /** Rows that have ended, but have not yet woken the next row of their key. */
  handover: 8,
  /** In the last three lines, `place` is the time at which the row ended. */
  dead: 9,
  done: 10,
  /** Succeeded rows whose payload retention has deleted. Retention advances the `place` of those that it has to keep. */
  stripped: 11,
} as const

export const priorityLines: readonly number[] = [Line.high, Line.normal, Line.low]

/** The ordering keys of a store share this many mutexes. The table has one more row, which is for timers. */
export const mutexCount = 4096

/** The comment by which the storage tells its tables from those of the application. */
export const tableComment = 'LiteBus'

/** Creates a table of the storage, unless it exists. */
export function createTable(definition: string): string {
  return `CREATE TABLE IF NOT EXISTS ${definition} ENGINE = InnoDB ROW_FORMAT = DYNAMIC COMMENT = '${tableComment}'`
}

function tablesOfAxis(t: Tables): readonly string[] {
  return [
    // The part of a message that never changes. The binary log copies a whole row for each update, so bodies are apart
    // from the queue. `token` tells an append which rows it has inserted itself. `digest` replaces a deleted body, and
    // `original` is the body before its first correction. The last four columns are names, by which operators search.
    `${t.message} (
  id BINARY(16) PRIMARY KEY, token BIGINT NOT NULL, created_at BIGINT NOT NULL, digest VARBINARY(200),
  metadata LONGBLOB NOT NULL, body LONGBLOB, original LONGBLOB,
  ordering_key BINARY(16), correlation BINARY(16), causation BINARY(16), source BINARY(16),
  KEY ordering_key (ordering_key, created_at), KEY correlation (correlation, created_at),
  KEY causation (causation, created_at), KEY source (source, created_at))`,
    // The idempotency keys, by the name of tenant and key.
    `${t.key} (name BINARY(16) PRIMARY KEY, token BIGINT NOT NULL, id BINARY(16) NOT NULL)`,
    // The state of each message. A lane is an ordering key within its group and tenant. The generated columns
    // keep the indexes `lane` and `tenant` from changing for rows that they are not used to find. Only operators use the
    // index `kind`, whose entry for a row is written once, unless the row is cancelled.
    `${t.queue} (
  seq BIGINT AUTO_INCREMENT PRIMARY KEY, id BINARY(16) NOT NULL, grp VARBINARY(64) NOT NULL,
  contract VARBINARY(1024) NOT NULL, version INT NOT NULL, tenant VARBINARY(512) NOT NULL, size INT NOT NULL,
  lane BINARY(16), priority TINYINT NOT NULL, state TINYINT NOT NULL, line TINYINT NOT NULL, place BIGINT NOT NULL,
  due_at BIGINT NOT NULL, owner BLOB, session BIGINT, generation BIGINT NOT NULL DEFAULT 0,
  attempts INT NOT NULL DEFAULT 0, losses INT NOT NULL DEFAULT 0, failures MEDIUMBLOB, failure_code VARBINARY(200),
  first_failure_at BIGINT, ended_at BIGINT, ending LONGBLOB, wait_ms BIGINT, run_ms BIGINT,
  turn TINYINT AS (IF(lane IS NULL, NULL, state)) STORED,
  ready_line TINYINT AS (IF(line <= ${String(Line.low)}, line, NULL)) STORED,
  ready_place BIGINT AS (IF(line <= ${String(Line.low)}, place, NULL)) STORED,
  is_cancelled TINYINT AS (COALESCE(LOCATE(${literal('"isCancelled":true')}, ending), 0) > 0) STORED,
  KEY line (line, grp, place), KEY lane (lane, turn), KEY id (id), KEY tenant (ready_line, grp, tenant, ready_place),
  KEY kind (is_cancelled, grp, contract))`,
    // What changes often while a queue row is leased, and what only jobs have.
    `${t.side} (seq BIGINT PRIMARY KEY, renewed_until BIGINT, saga BINARY(16), job LONGBLOB, KEY saga (saga))`,
    `${t.mutex} (n SMALLINT PRIMARY KEY)`,
    // The wake-ups of jobs, and the steps that a transaction of the application has saved. A lease call acts on them.
    `${t.note} (n BIGINT PRIMARY KEY, seq BIGINT NOT NULL, step LONGBLOB, forced TINYINT NOT NULL, KEY seq (seq))`,
    // The history of dead letters that were redriven or purged. Their error texts are deleted with the payload.
    `${t.failure} (n BIGINT AUTO_INCREMENT PRIMARY KEY, id BINARY(16) NOT NULL, grp VARBINARY(64) NOT NULL,
  contract VARBINARY(1024) NOT NULL, code VARBINARY(200) NOT NULL, at BIGINT NOT NULL, failures MEDIUMBLOB NOT NULL,
  texts MEDIUMBLOB, KEY id (id), KEY at (at))`,
  ]
}

function tablesOfService(t: Tables): readonly string[] {
  return [
    `${t.service} (n TINYINT PRIMARY KEY, name VARBINARY(255) NOT NULL)`,
    `${t.session} (id BIGINT PRIMARY KEY, alive_until BIGINT NOT NULL)`,
    `${t.instance} (id BINARY(16) PRIMARY KEY, profile MEDIUMBLOB NOT NULL, user VARBINARY(512) NOT NULL,
  seen_at BIGINT NOT NULL, expires_at BIGINT NOT NULL)`,
    // A removed subscription has no `added_at`. It keeps its row for the sake of its lineage.
    `${t.subscription} (contract VARBINARY(2048), grp VARBINARY(64), moved_from VARBINARY(64), lineage VARBINARY(64),
  added_at BIGINT, PRIMARY KEY (contract, grp))`,
    // The notes on streams.
    `${t.fact} (name BINARY(16) PRIMARY KEY, value BIGINT NOT NULL, noted_at BIGINT NOT NULL, doc MEDIUMBLOB NOT NULL)`,
    // Small named documents that are locked one at a time, such as chores and the token buckets of rate limits.
    `${t.cell} (name BINARY(16) PRIMARY KEY, doc MEDIUMBLOB, expires_at BIGINT, KEY expiry (expires_at))`,
    // The keys of consumers without an inbox. `at` is the expiry of the claim, or the time of its end.
    `${t.dedup} (name BINARY(16) PRIMARY KEY, generation BIGINT NOT NULL, state TINYINT NOT NULL, at BIGINT NOT NULL,
  KEY at (at))`,
  ]
}

function tablesOfJobs(t: Tables): readonly string[] {
  return [
    // `id` and `contract` are those of the pending message. `key_start` is the beginning of the business key.
    `${t.timer} (name BINARY(16) PRIMARY KEY, share VARBINARY(1100) NOT NULL DEFAULT '', due_at BIGINT NOT NULL DEFAULT 0,
  set_at BIGINT, id BINARY(16), contract VARBINARY(1024), key_start VARBINARY(200), doc LONGBLOB,
  KEY due (share, due_at, set_at), KEY id (id), KEY key_start (key_start))`,
    `${t.trigger} (n BIGINT AUTO_INCREMENT PRIMARY KEY, name BINARY(16) NOT NULL, id BINARY(16) NOT NULL,
  contract VARBINARY(1024) NOT NULL, due_at BIGINT NOT NULL, key_start VARBINARY(200) NOT NULL, doc LONGBLOB NOT NULL,
  KEY name (name), KEY id (id))`,
    // One row for each expression of a schedule.
    `${t.schedule} (id BINARY(16) PRIMARY KEY, name BINARY(16) NOT NULL, next_at BIGINT NOT NULL, doc MEDIUMBLOB NOT NULL)`,
    `${t.step} (home BINARY(16), name BINARY(16), ended TINYINT NOT NULL, doc LONGBLOB NOT NULL, PRIMARY KEY (home, name))`,
    `${t.signal} (home BINARY(16), position INT, doc LONGBLOB NOT NULL, PRIMARY KEY (home, position))`,
    // The jobs that a step has named as its children. `name` is the name of `id`, as in the column `source` of a message.
    `${t.child} (id BINARY(16), home BINARY(16), name BINARY(16) NOT NULL, PRIMARY KEY (id, home), KEY home (home),
  KEY name (name))`,
    `${t.saga} (name BINARY(16) PRIMARY KEY, id BINARY(16), saga VARBINARY(64), business_key VARBINARY(2048),
  tenant VARBINARY(512), lane BINARY(16), status VARBINARY(16), ended_at BIGINT, encryption_keys BLOB, doc LONGBLOB,
  body LONGBLOB, KEY id (id), KEY ended (saga, ended_at), KEY business_key (business_key(100)))`,
  ]
}

function tablesOfOperators(t: Tables): readonly string[] {
  return [
    // One row for each batch of an action. `erasure` is the name of the selection of an erasure.
    `${t.action} (n BIGINT AUTO_INCREMENT PRIMARY KEY, action_id BINARY(16), erasure BINARY(16), at BIGINT NOT NULL,
  count INT NOT NULL, doc MEDIUMBLOB NOT NULL, KEY action_id (action_id), KEY erasure (erasure), KEY at (at))`,
    // The messages of each batch. Those on the trail of an erasure, which it has not changed, have a negative position.
    `${t.subject} (n BIGINT, position INT, id BINARY(16) NOT NULL, PRIMARY KEY (n, position), KEY id (id))`,
    `${t.control} (n BIGINT AUTO_INCREMENT PRIMARY KEY, kind TINYINT NOT NULL, scope VARBINARY(2048) NOT NULL,
  at BIGINT NOT NULL, doc MEDIUMBLOB NOT NULL, KEY scope (kind, scope))`,
    `${t.redrive} (n BIGINT AUTO_INCREMENT PRIMARY KEY, redrive BINARY(16) NOT NULL, place BINARY(16) NOT NULL,
  message BINARY(16) NOT NULL, family BINARY(16) NOT NULL, step VARBINARY(16) NOT NULL, at BIGINT NOT NULL,
  doc MEDIUMBLOB NOT NULL, KEY redrive (redrive), KEY message (message), KEY family (family, place), KEY at (at))`,
    `${t.replay} (id BINARY(16) PRIMARY KEY, at BIGINT NOT NULL, doc LONGBLOB NOT NULL, KEY at (at))`,
    // What happened in each minute. `timed` counts the successes that the four columns after it describe.
    `${t.history} (axis VARBINARY(6), at BIGINT, grp VARBINARY(64), succeeded BIGINT NOT NULL DEFAULT 0,
  dead_lettered BIGINT NOT NULL DEFAULT 0, cancelled BIGINT NOT NULL DEFAULT 0, timed BIGINT NOT NULL DEFAULT 0,
  wait_ms BIGINT NOT NULL DEFAULT 0, run_ms BIGINT NOT NULL DEFAULT 0, attempts BIGINT NOT NULL DEFAULT 0,
  max_run_ms BIGINT NOT NULL DEFAULT 0, backlog BIGINT NOT NULL DEFAULT 0, oldest_age_ms BIGINT NOT NULL DEFAULT 0,
  PRIMARY KEY (axis, at, grp))`,
  ]
}

/** The statements of schema version 1. */
export function firstVersion({ inbox, outbox }: Names): readonly string[] {
  const tables = [
    ...[inbox, outbox].flatMap(tablesOfAxis),
    ...[tablesOfService, tablesOfJobs, tablesOfOperators].flatMap((tablesOf) => tablesOf(inbox)),
  ]
  const numbers = Array.from({ length: mutexCount + 1 }, (_, n) => `(${String(n)})`).join()
  return [
    ...tables.map(createTable),
    ...[inbox, outbox].map(({ mutex }) => `INSERT IGNORE INTO ${mutex} VALUES ${numbers}`),
  ]
}
