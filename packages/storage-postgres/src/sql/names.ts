import { createHash } from 'node:crypto'
import type { Axis } from '@litebus/core/adapter'

/**
 * The quoted, schema-qualified names of the database objects of one axis, that is, of the inbox or the
 * outbox.
 */
export interface AxisNames {
  readonly axis: Axis
  /** Whether the tables can move between servers. */
  readonly isMovable: boolean
  /** Messages as they were written. */
  readonly message: string
  /** Waiting and leased messages. */
  readonly queue: string
  /** Succeeded messages. */
  readonly done: string
  /** Dead letters. */
  readonly dead: string
  /** Dead letters that were redriven or purged. */
  readonly failure: string
  /** The steps and signals of workflows. Undefined for the outbox. */
  readonly step: string | undefined
  /**
   * A helper table that speeds up leasing when an ordering key has many messages. It has one row per such key. The
   * row records which messages were last leased together, and the sequence number at which to search for the next
   * ones.
   */
  readonly lane: string
  /** Token buckets and concurrency slots of tenants. */
  readonly tenant: string
  /**
   * The sequence for the column `seq`. It has a cache of 1, so that a message that is written later always
   * gets a higher number, even in another session.
   */
  readonly sequence: string
  /**
   * The sequence for generations: the fencing number that each lease call stores in the rows that it leases.
   */
  readonly generation: string
  /**
   * A sequence whose value is used as a bit mask of the contracts for which idle processes have requested
   * notifications. A sender reads the mask with a cheap function call, and queries the table `sleeper` only if
   * the mask shows that a notification may be needed.
   */
  readonly sought: string
  /** Class of the advisory locks that serialise the leasing of one ordering key. */
  readonly laneLockClass: number
  /** The hash seed for the advisory locks that an append takes. It differs for each installation and axis. */
  readonly lockSeed: string
  /** Qualifies a function of this axis. */
  fn(name: string): string
  /** Quotes the unqualified name of an index of this axis. */
  index(name: string): string
}

/** Quoted names of one installation: a schema and a table prefix. */
export interface Names {
  /** The unquoted name of the schema, for error messages and catalog queries. */
  readonly schemaName: string
  /** The unquoted table prefix. */
  readonly prefix: string
  /** The quoted name of the schema. */
  readonly schema: string
  /** Whether the tables can move between servers. */
  readonly isMovable: boolean
  /** Returns the qualified name of a table, given its name without the prefix. */
  table(name: string): string
  /** Applied migrations and their manifests. */
  readonly migration: string
  /** Idle processes that have requested notifications. */
  readonly sleeper: string
  /**
   * Periodic tasks that one instance runs on behalf of all instances. Each row records which instance has taken
   * a task, until when, and the task's last result.
   */
  readonly chore: string
  /**
   * For each lease owner, the key of the advisory lock that its process holds. Other processes detect a crash
   * by the absence of that lock.
   */
  readonly owner: string
  /** Pending and recently fired timers. */
  readonly timer: string
  /** Fired timers for which no handler has started. */
  readonly timerFiring: string
  /**
   * The outcome of each `schedule` or `cancel` call that a handler has made. When the handler is retried, the
   * stored outcome prevents the call from being applied twice.
   */
  readonly timerCall: string
  /** Qualifies a function that belongs to no axis. */
  fn(name: string): string
  /** The next tick of each recurring message. */
  readonly schedule: string
  /** Instances of sagas. */
  readonly saga: string
  /** Jobs that will report their outcome to a saga instance. */
  readonly sagaJob: string
  /** The deferred trigger that reports the outcomes of jobs to their saga instances. */
  readonly sagaReportTrigger: string
  /** The steps and signals of workflows. */
  readonly step: string
  /** The steps that wait for the limits of a group, or use its slots. */
  readonly ticket: string
  /** The business keys of workflows. */
  readonly jobKey: string
  /** The output of jobs. */
  readonly output: string
  /** Wake-ups: notes that a waiting workflow may be able to continue. */
  readonly wakeUp: string
  /** The table that records which service owns this store. */
  readonly service: string
  /** The table that records which partition of its service this store is. */
  readonly partition: string
  /** The tenants of the partition. */
  readonly partitionTenant: string
  /** The subscriptions: which contracts each handler group gets. */
  readonly subscription: string
  /**
   * Stores a lineage for each current or former subscription. A lineage is the string from which the id of a group's
   * copy of a message is derived. By default it is the group's name. When a handler moves to another group, its
   * lineage stays the same, so that a redelivered message gets the same id and is recognized as a duplicate.
   */
  readonly lineage: string
  /**
   * Named integers that the service records about its streams and queues. One example is a stream's number of
   * subscribers. Another is a flag that records that a queue has existed. These records outlive the running
   * instances, so an instance can compare them with the broker, and notice that the broker has lost a queue or
   * a subscriber.
   */
  readonly streamNote: string
  /** Running buses. */
  readonly instance: string
  /** The log of when handler groups were paused and resumed. */
  readonly control: string
  /** Limits that operators have set at run time. */
  readonly limitChange: string
  readonly actionClaim: string
  /** The audit of changes to messages, timers, schedules and subscriptions. */
  readonly action: string
  /** Statistics for each minute and group, such as the numbers of succeeded and dead-lettered messages. */
  readonly history: string
  /** The time up to which the counts in `history` are complete. */
  readonly historyMark: string
  /** Token buckets and concurrency slots of groups. */
  readonly groupLimit: string
  /** The redrive audit. */
  readonly redrive: string
  /** The audit and progress of replays. */
  readonly replay: string
  /**
   * An empty table whose only purpose is to make Citus use two-phase commit. LiteBus's other tables are plain tables
   * on the coordinator node. Citus ignores writes to those when it decides whether to use two-phase commit, so a crash
   * could commit a worker node's data and lose the message. Citus manages this table, so a write to it is not ignored.
   * On Citus, triggers therefore run a `delete` on it whenever LiteBus writes.
   */
  readonly citusMarker: string
  /** The keys by which consumers without an inbox recognize duplicate deliveries. */
  readonly dedup: string
  /** The sequence for the fencing number that a consumer gets when it reserves a key in `dedup`. */
  readonly dedupGeneration: string
  /** Quotes the unqualified name of an index that belongs to no axis. */
  index(name: string): string
  /** Channel of notifications. */
  readonly channel: string
  /** Advisory lock that serialises migrations. */
  readonly migrationLock: string
  /**
   * Advisory lock that serialises the creation of the schema. Its key does not depend on the table prefix,
   * because installations with different prefixes can share one schema.
   */
  readonly schemaLock: string
  readonly inbox: AxisNames
  readonly outbox: AxisNames
}

/**
 * What is wrong with an identifier, if anything. PostgreSQL truncates names at 63 bytes, which could make two names
 * collide.
 */
export function identifierFault(option: string, value: string, maxBytes: number): string | undefined {
  if (typeof value !== 'string') return `expected ${option} to be text, found ${typeof value}`
  const bytes = Buffer.byteLength(value, 'utf8')
  if (bytes > maxBytes)
    return `expected ${option} of at most ${String(maxBytes)} bytes, found ${String(bytes)}`
  if (value.includes('\0') || value.includes('$litebus$') || /\p{Surrogate}/u.test(value)) {
    return `expected ${option} without NUL characters, unpaired surrogates and "$litebus$"`
  }
  return undefined
}

/** Quotes an identifier. */
export function quote(identifier: string): string {
  return `"${identifier.replaceAll('"', '""')}"`
}

/** Quotes text as an SQL literal. */
export function literal(text: string): string {
  const escaped = text.replaceAll("'", "''")
  return escaped.includes('\\') ? ` E'${escaped.replaceAll('\\', '\\\\')}'` : `'${escaped}'`
}

/**
 * Wraps code in dollar quotes (`$tag$`), with each delimiter on a separate line. If the code itself contains
 * the delimiter, for example in a schema name, underscores are appended to the tag.
 */
export function dollarQuoted(tag: string, code: string): string {
  return code.includes(`$${tag}$`) ? dollarQuoted(`${tag}_`, code) : `$${tag}$\n${code}\n$${tag}$`
}

/**
 * A movable store (one that can move between servers) gives its tables, sequences and deferred triggers other names.
 * This maps each default name to the quoted, qualified name in such a store.
 */
export type Relocations = ReadonlyMap<string, string>

/** Builds all names of an installation. */
export function namesOf(schemaName: string, prefix: string, relocations?: Relocations): Names {
  const schema = quote(schemaName)
  const isMovable = relocations !== undefined
  const fn = (name: string): string => `${schema}.${quote(prefix + name)}`
  const qualify = (name: string): string => relocations?.get(name) ?? fn(name)
  const axis = (which: Axis): AxisNames => ({
    axis: which,
    isMovable,
    message: qualify(`${which}_message`),
    queue: qualify(`${which}_queue`),
    done: qualify(`${which}_done`),
    dead: qualify(`${which}_dead`),
    step: which === 'inbox' ? qualify('inbox_step') : undefined,
    failure: qualify(`${which}_failure`),
    lane: qualify(`${which}_lane`),
    tenant: qualify(`${which}_tenant`),
    sequence: qualify(`${which}_sequence`),
    generation: qualify(`${which}_generation`),
    sought: qualify(`${which}_sought`),
    lockSeed: hash(`${schemaName}\0${prefix}\0${which}\0append`).readBigInt64BE(0).toString(),
    laneLockClass: hash(`${schemaName}\0${prefix}\0${which}\0lane`).readInt32BE(0),
    fn: (name) => fn(`${which}_${name}`),
    index: (name) => quote(`${prefix}${which}_${name}`),
  })
  return {
    schemaName,
    prefix,
    schema,
    isMovable,
    table: qualify,
    migration: qualify('migration'),
    sleeper: qualify('sleeper'),
    chore: qualify('chore'),
    owner: qualify('owner'),
    timer: qualify('timer'),
    timerFiring: qualify('timer_firing'),
    timerCall: qualify('timer_call'),
    fn,
    schedule: qualify('schedule'),
    saga: qualify('saga'),
    sagaJob: qualify('saga_job'),
    sagaReportTrigger: relocations?.get('saga_report_plain') ?? `${schema}.saga_report_plain`,
    step: qualify('inbox_step'),
    output: qualify('inbox_output'),
    ticket: qualify('inbox_ticket'),
    jobKey: qualify('inbox_job_key'),
    wakeUp: qualify('inbox_wake_up'),
    service: qualify('service'),
    partition: qualify('partition'),
    partitionTenant: qualify('partition_tenant'),
    subscription: qualify('subscription'),
    lineage: qualify('lineage'),
    streamNote: qualify('stream_note'),
    instance: qualify('instance'),
    control: qualify('control'),
    limitChange: qualify('limit_change'),
    actionClaim: qualify('action_claim'),
    action: qualify('action'),
    history: qualify('history'),
    historyMark: qualify('history_mark'),
    groupLimit: qualify('group_limit'),
    redrive: qualify('redrive'),
    replay: qualify('replay'),
    citusMarker: qualify('citus_marker'),
    dedup: qualify('dedup'),
    dedupGeneration: qualify('dedup_generation'),
    index: (name) => quote(`${prefix}${name}`),
    channel: `litebus_${hash(`${schemaName}\0${prefix}`).toString('hex').slice(0, 16)}`,
    migrationLock: hash(`${schemaName}\0${prefix}\0migration`).readBigInt64BE(0).toString(),
    schemaLock: hash(schemaName).readBigInt64BE(0).toString(),
    inbox: axis('inbox'),
    outbox: axis('outbox'),
  }
}

function hash(text: string): Buffer {
  return createHash('sha256').update(text, 'utf8').digest()
}
