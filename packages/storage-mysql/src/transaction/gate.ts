/*
 * Makes the writes of LiteBus part of the application's transaction, and never of another one.
 *
 * MySQL makes that hard in three ways. An append takes several statements, and the application's COMMIT must not come
 * between them. A deadlock rolls the whole transaction back, after which the session goes on in autocommit without any
 * error. And a pool lends the same connection to the next request, while a late branch of the last one still has it.
 *
 * So each connection has a gate, which every command passes. The gate sleeps until the ticket of a call arrives; see
 * `calls.ts`. A sleeping gate hands each command to the driver at once. It only notes when a boundary, such as BEGIN or
 * COMMIT, has been answered. The gate accepts a ticket if the server says that a transaction is open, and no boundary
 * has been answered since the call began. From then on, it passes one statement at a time until the transaction ends:
 *
 * - Ordinary statements pass while the messages of the call are being prepared.
 * - COMMIT, SAVEPOINT and DDL wait for the call. A rollback cancels it.
 * - The statements of the call go directly to the driver, with nothing between them.
 *
 * Example: a request calls `bus.send` without awaiting it, and commits. The ticket arrives before the COMMIT, which
 * waits until the message is written. If the request calls `bus.send` after its COMMIT instead, the call is refused,
 * even if the next request has already begun a transaction on that connection.
 *
 * The gate refuses a statement of the application in two cases only: in a transaction that LiteBus has lent to it, and
 * after a statement of LiteBus has made the server roll back.
 */
import { InvalidOperationError, isLiteBusError, TransactionEndedByHandlerError } from '@litebus/core'
import { translateError } from '../errors/translate-error.ts'
import { sessionOf, type Session } from '../pool/sessions.ts'
import type { Run } from '../sql/rows.ts'
import { redeem, tick, ticketIn, transactionEnded, type Call, type Write } from './calls.ts'
import { JoinedTransaction, type JoinedGate, type Outcome } from './joined-transaction.ts'
import type { Link, Reply, Statement } from './link.ts'
import { isBoundary, kindOf, type Kind } from './statement-kind.ts'
import { Turns } from './turns.ts'

/** The flag SERVER_STATUS_IN_TRANS of the protocol. */
const inTransaction = 1

/** Carries the codes of the original error, so that the application can still recognize a deadlock. */
function rolledBackByServer(error: unknown): Error {
  const cause: unknown = isLiteBusError(error) ? (error.cause ?? error) : error
  const { errno, code, sqlState } = Object(cause) as Record<string, unknown>
  const text = `the server has rolled back this transaction (${String(cause)}), so its further statements are refused`
  return Object.assign(new Error(text, { cause }), { errno, code, sqlState, sqlMessage: text })
}

export class Gate implements JoinedGate {
  readonly #link: Link
  readonly #turns = new Turns((call, write) => this.#write(call, write))
  #isCommitting = false
  /** The open transaction, if LiteBus takes part in it. */
  #joined: JoinedTransaction | undefined
  /** Set if the last answer had no status, although its statement may have ended the transaction. */
  #doubt: { readonly error?: unknown } | undefined
  /** Set while statements are refused. A ROLLBACK ends that, except in a lent transaction, whose branches may still run. */
  #refusal: { readonly error: Error; readonly lent?: JoinedTransaction } | undefined
  #boundaryAt = 0
  #checkedOutAt = 0
  #source: object | undefined
  #session: Session | undefined
  #hasLent = false
  #isJustBegun = false

  constructor(link: Link) {
    this.#link = link
  }

  /** Identifies the present checkout. */
  get checkout(): number {
    return this.#checkedOutAt
  }

  /** Whether the present checkout has served a lent transaction. */
  get hasLent(): boolean {
    return this.#hasLent
  }

  get #isAwake(): boolean {
    return this.#joined !== undefined || this.#refusal !== undefined || this.#turns.isBusy
  }

  /** Whether a statement has to be submitted. Otherwise it goes to the driver untouched. */
  takes(sql: string): boolean {
    return this.#isAwake || ticketIn(sql) !== undefined
  }

  /** To be called when a boundary that was not submitted has been answered, before the application sees that. */
  readonly noteBoundary = (): void => {
    this.#boundaryAt = tick()
  }

  /** To be called after a successful BEGIN, if the next command is a ticket. That ticket then needs no question to the server. */
  noteBegin(): void {
    this.#isJustBegun = true
  }

  submit(statement: Statement): void {
    const ticket = ticketIn(statement.sql)
    const kind = statement.kind ?? kindOf(statement.sql)
    const enqueue = (): Promise<void> => {
      if (ticket === undefined) this.#turns.enqueue(() => this.#pass(statement, kind), kind)
      else this.#turns.enqueue(() => this.#bind(statement, ticket))
      return Promise.resolve()
    }
    void (this.#joined?.admit?.(enqueue) ?? enqueue()).catch((error: unknown) => {
      statement.refuse(error as Error)
    })
  }

  /** To be called when `source`, a pool or database object, lends the connection to its next user. */
  checkOut(source: object): void {
    this.#source = source
    this.#hasLent = this.#isJustBegun = false
    this.#checkedOutAt = this.#boundaryAt = tick()
    if (!this.#isAwake) return
    this.#turns.enqueue(async () => {
      if (this.#joined?.isLent === true) await this.#abandon(transactionEnded())
      this.#end('unknown')
      this.#refusal = undefined
    })
  }

  /** To be called when the socket has closed. The server rolls back a transaction that was not committing. */
  disconnect(error: Error): void {
    this.#noteCutOff()
    this.#end(this.#isCommitting ? 'unknown' : 'rolledBack', error)
  }

  queue(sql: string): Promise<void> {
    const joined = this.#joined
    const kind = kindOf(sql)
    return new Promise((resolve, reject) => {
      const step = async (): Promise<void> => {
        await this.#resolveDoubt()
        if (joined === undefined || joined !== this.#joined) throw this.#refusal?.error ?? transactionEnded()
        if (kind === 'rollbackTo') this.#turns.dropCalls()
        await this.#link.run(sql).catch((error: unknown) => {
          this.#doubt = { error }
          throw error
        })
      }
      this.#turns.enqueue(() => step().then(resolve, reject), kind)
    })
  }

  interrupt(joined: JoinedTransaction, reason: Error): boolean {
    if (joined !== this.#joined || this.#isCommitting) return false
    this.#end('rolledBack', reason)
    this.#link.destroy?.()
    return true
  }

  close(joined: JoinedTransaction): void {
    if (this.#joined !== joined && this.#refusal?.lent !== joined) return
    this.#turns.enqueue(async () => {
      if (this.#joined === joined) await this.#abandon(transactionEnded())
      if (this.#refusal?.lent === joined) this.#refusal = undefined
    })
  }

  async session(run: Run): Promise<Session> {
    return (this.#session ??= await sessionOf(run))
  }

  async #bind(ticket: Statement, number: number): Promise<void> {
    await this.#resolveDoubt()
    // The driver sends this question after all commands that it was given while the gate slept.
    const isOpen =
      this.#joined !== undefined ||
      (this.#refusal === undefined && (this.#isJustBegun || (await this.#askIfOpen().catch(() => false))))
    this.#isJustBegun = false
    const call = redeem(number)
    ticket.acknowledge()
    if (call === undefined) return
    if (this.#source === undefined || !call.sources.has(this.#source)) call.reject(call.untracked())
    else if (!isOpen && this.#boundaryAt === this.#checkedOutAt && this.#checkedOutAt < call.startedAt)
      call.reject(
        new InvalidOperationError(
          'expected an open transaction, found a connection without one: begin the transaction first. Nothing was written',
        ),
      )
    else if (!isOpen || this.#boundaryAt > call.startedAt) call.reject(transactionEnded(this.#refusal?.error))
    else {
      this.#joined ??= new JoinedTransaction(this)
      this.#turns.accept(call)
    }
  }

  async #write(call: Call, write: Write<unknown>): Promise<void> {
    await this.#resolveDoubt()
    const joined = this.#joined
    if (joined === undefined) {
      call.reject(transactionEnded(this.#refusal?.error))
      return
    }
    const state = { hasSavepoint: false, hasFailed: false }
    const run: Run = (sql) =>
      this.#link.run(sql).catch((error: unknown) => {
        state.hasFailed = true
        throw error
      })
    try {
      if (!write.isSingle) {
        await run('SAVEPOINT litebus').catch((error: unknown) =>
          Promise.reject(translateError('set a savepoint', error)),
        )
        state.hasSavepoint = true
      }
      call.resolve(await write.perform(run, joined))
      this.#hasLent ||= joined.isLent
    } catch (error) {
      // An append that meets a duplicate has removed its rows itself. A rollback to the savepoint would leave gap locks.
      const isRefusal =
        !state.hasFailed &&
        (isLiteBusError(error, 'IDEMPOTENCY_CONFLICT') || isLiteBusError(error, 'DUPLICATE_IN_FLIGHT'))
      if (!isRefusal) await this.#undo(error, state.hasSavepoint)
      call.reject(error)
    }
  }

  /** Takes back the part of a write that had succeeded before `error`. */
  async #undo(error: unknown, hasSavepoint: boolean): Promise<void> {
    if (hasSavepoint)
      await this.#link
        .run('ROLLBACK TO SAVEPOINT litebus')
        .catch(() => this.#abandon(rolledBackByServer(error)))
    else {
      this.#doubt = { error }
      await this.#resolveDoubt()
    }
    // The application may never look at this error, and must not believe that its COMMIT has succeeded.
    if (this.#joined === undefined) this.#refusal ??= { error: rolledBackByServer(error) }
  }

  async #pass(statement: Statement, kind: Kind): Promise<void> {
    // Sequelize answers a deadlock with a ROLLBACK of its own, which is not the handler's doing.
    const earlier = this.#doubt?.error
    if (kind !== 'rollback') await this.#resolveDoubt()
    const joined = this.#joined
    if (joined === undefined && this.#refusal === undefined) {
      statement.forward()
      return
    }
    const refusal =
      kind === 'command' ? undefined : (this.#standingRefusal(kind) ?? (await this.#refusalIfLent(kind)))
    if (refusal !== undefined) {
      statement.refuse(refusal)
      return
    }
    // A procedure can end the transaction and begin another, which the status does not show. A savepoint does.
    const isWatched = kind === 'opaque' && joined?.isLent === true
    if (isWatched) await this.#link.run('SAVEPOINT litebus').catch(() => undefined)
    else if (kind === 'opaque' && joined !== undefined) joined.mayHaveCommitted = true
    this.#isCommitting = kind === 'commit' || kind === 'begin' || kind === 'other'
    const { error, status } = await new Promise<Reply>((resolve) => {
      statement.send((reply) => {
        if (isBoundary(kind)) this.noteBoundary()
        resolve(reply)
      })
    })
    this.#isCommitting = false
    if (joined === undefined || joined !== this.#joined) return
    if ((error as { fatal?: unknown } | undefined)?.fatal === true) this.#noteCutOff()
    if (isWatched && !(await this.#link.run('RELEASE SAVEPOINT litebus').then(Boolean, () => false))) {
      const reason = error === undefined ? new TransactionEndedByHandlerError() : rolledBackByServer(error)
      await this.#abandon(reason, 'unknown')
    } else if (kind === 'rollback') {
      const byWork =
        earlier === undefined ? new TransactionEndedByHandlerError() : rolledBackByServer(earlier)
      this.#end('rolledBack', joined.isWorkOver ? transactionEnded(earlier) : byWork)
    } else this.#learnFrom(joined, kind, { error, status })
  }

  #learnFrom(joined: JoinedTransaction, kind: Kind, { error, status }: Reply): void {
    if (kind === 'rollbackTo') {
      joined.partialRollbacks += 1
      this.#turns.dropCalls()
    }
    if (kind === 'commit' || kind === 'begin') {
      if (error === undefined) this.#end('committed')
      else this.#end('unknown', transactionEnded(error))
    }
    // A statement that commits implicitly does so even if it then fails, so its error is no sign of a rollback.
    else if (error !== undefined) this.#doubt = kind === 'other' ? {} : { error }
    else if (status !== undefined) this.#learn((status & inTransaction) !== 0)
    else if (kind !== 'plain') this.#doubt = {}
  }

  #standingRefusal(kind: Kind): Error | undefined {
    if (this.#refusal === undefined) return undefined
    const { error, lent } = this.#refusal
    const startsAfresh = lent === undefined && (kind === 'rollback' || kind === 'begin' || kind === 'commit')
    if (startsAfresh) this.#refusal = undefined
    return kind === 'rollback' || (startsAfresh && kind === 'begin') ? undefined : error
  }

  /** Before the COMMIT of a lent transaction, it also runs the completion. */
  async #refusalIfLent(kind: Kind): Promise<Error | undefined> {
    const joined = this.#joined
    if (joined?.isLent !== true) return undefined
    if (kind === 'begin' || kind === 'other')
      return new InvalidOperationError(
        'expected a statement that cannot commit in the transaction of a handler or of bus.transaction, found one that may commit implicitly, such as DDL, TRUNCATE or LOCK TABLES: run it on another connection',
      )
    if (kind !== 'commit') return undefined
    try {
      if (joined.completion === undefined) throw new TransactionEndedByHandlerError()
      await joined.completion(this.#link.run)
      return joined.failure
    } catch (error) {
      await this.#abandon(error as Error)
      return error as Error
    }
  }

  async #askIfOpen(): Promise<boolean> {
    return (((await this.#link.run('DO 0')).status ?? 0) & inTransaction) !== 0
  }

  /** An error carries no status. Asking is the only way to know whether it has ended the transaction. */
  async #resolveDoubt(): Promise<void> {
    const doubt = this.#doubt
    if (doubt === undefined) return
    await this.#askIfOpen().then(
      (isOpen) => {
        this.#learn(isOpen, doubt.error)
      },
      (error: unknown) => this.#abandon(rolledBackByServer(doubt.error ?? error)),
    )
  }

  #learn(isOpen: boolean, error?: unknown): void {
    this.#doubt = undefined
    if (isOpen) return
    if (error === undefined) this.#end('unknown', new TransactionEndedByHandlerError())
    else this.#end('rolledBack', rolledBackByServer(error))
  }

  async #abandon(reason: Error, outcome: Outcome = 'rolledBack'): Promise<void> {
    await this.#link.run('ROLLBACK AND NO CHAIN').catch(this.#noteCutOff)
    this.#end(outcome, reason)
  }

  readonly #noteCutOff = (): void => {
    if (this.#joined !== undefined) this.#joined.isCutOff = true
  }

  #end(outcome: Outcome, reason?: Error): void {
    const joined = this.#joined
    this.#joined = this.#doubt = undefined
    if (reason !== undefined && joined?.isLent === true) this.#refusal = { error: reason, lent: joined }
    this.#turns.dropCalls(joined?.isLent === true ? reason : undefined)
    joined?.end(outcome, reason)
    this.#turns.advance()
  }
}
