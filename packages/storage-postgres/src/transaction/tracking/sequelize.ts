/*
 * The two versions of Sequelize are different packages, so the adapter imports neither. It reaches the classes through the
 * first transaction that it gets. That suffices for version 6, which shows the savepoints that are open by then.
 */
import type { Handle } from '../foreign-handles.ts'
import { endWith, isTracked, once, untracked, wrap, wrapCallback } from '../hooks.ts'
import { openScope, setScope } from '../scope.ts'
import { TrackedScope, trackedScopeOf } from '../tracked-scope.ts'

/** Members that Sequelize's type declarations omit. */
interface Transaction {
  readonly sequelize: object
  readonly finished?: string
  readonly options?: object
  readonly parent?: Transaction | null
  /** Private from version 7 on. */
  readonly savepoints?: readonly Transaction[]
}

/** Tracks all instances of the copy of Sequelize to which this one belongs. */
export function trackSequelize(sequelize: object): void {
  const { Transaction } = sequelize.constructor as unknown as { readonly Transaction: { prototype: object } }
  once(Transaction.prototype, trackMethods)
  once(sequelize.constructor.prototype as object, (prototype) => {
    wrapCallback(prototype, 'transaction', (transaction, run) => {
      if (transaction.parent == null) return run()
      // `findOrCreate` has no callback, so the application has passed the options of a query here.
      if (isLeftOpen(transaction))
        setScope(transaction, scopeFor(transaction.parent).innermost().openSavepoint())
      return scopeFor(transaction).enter(run)
    })
  })
}

/** The scope of a transaction. @throws InvalidOperationError if version 7 is not tracked. */
export function scopeOfSequelize(handle: object): TrackedScope {
  const { sequelize, savepoints } = handle as Transaction
  if (!isTracked(handle)) {
    if (savepoints === undefined) throw untracked('Sequelize 7', 'trackTransactions(new Sequelize(…))')
    trackSequelize(sequelize)
  }
  return scopeFor(handle)
}

function trackMethods(prototype: object): void {
  wrap(
    prototype,
    'prepareEnvironment',
    (begin) =>
      function (...values) {
        const start = (): Promise<unknown> => begin.apply(this, values) as Promise<unknown>
        if (this.parent == null) return start()
        // This keeps `scopeFor` from taking the savepoint for one that began before the hook.
        beginning.add(this)
        return scopeFor(this.parent)
          .innermost()
          .nest((savepoint) => {
            setScope(this, savepoint)
            return endWith(start, (how) => {
              if (how === 'failed' || isLeftOpen(this)) savepoint.close()
            })
          })
      },
  )
  for (const name of ['commit', 'rollback'])
    wrap(
      prototype,
      name,
      (finish) =>
        function (...values) {
          const scope = trackedScopeOf(this)
          const start = (): Promise<unknown> => finish.apply(this, values) as Promise<unknown>
          if (this.finished !== undefined) return start()
          if (name === 'rollback') scope?.end('failed')
          return endWith(start, (how) => {
            trackedScopeOf(this)?.end(name === 'rollback' ? 'failed' : how)
            trackedScopeOf(this)?.close()
          })
        },
    )
}

const beginning = new WeakSet<object>()

/** Returns the scope of a transaction. If it has none, it gets one, and so do its savepoints that began before the hook. */
function scopeFor(handle: object | Handle): TrackedScope {
  const { parent } = handle as Transaction
  const outer = parent == null ? undefined : scopeFor(parent)
  return (
    trackedScopeOf(handle) ?? adopt(handle as Transaction, outer ?? new TrackedScope({ reported: openScope }))
  )
}

function adopt(transaction: Transaction, scope: TrackedScope): TrackedScope {
  for (const savepoint of transaction.savepoints ?? [])
    if (savepoint.finished === undefined && !beginning.has(savepoint)) {
      const adopted = adopt(savepoint, scope.openSavepoint())
      if (isLeftOpen(savepoint)) adopted.close()
    }
  return setScope(transaction, scope)
}

/**
 * `findOrCreate` passes its own options to a savepoint, and then neither commits it nor rolls it back. Such a savepoint is
 * part of the work around it, like one that has been released.
 */
function isLeftOpen(savepoint: object): boolean {
  return 'where' in (Object((savepoint as Transaction).options) as object)
}
