/* Puts a gate in front of the connections of the driver `mariadb`, which Prisma uses. */
import { withoutStatement } from '../errors/server-errors.ts'
import { answerOf, asBytes } from '../pool/driver.ts'
import { transactionEnded } from './calls.ts'
import { Gate } from './gate.ts'
import { hook, memberOf, type Method } from './hooks.ts'
import { emptySuccess } from './mysql2-gate.ts'

/** One checkout of a pool. Each is a new object, but `info` belongs to the physical connection. */
interface Checkout {
  readonly info: { readonly status: number }
  query(options: object): Promise<unknown>
}

const gates = new WeakMap<object, Gate>()

/** Gives a gate to each connection that a pool lends from now on. */
export function trackMariadbPool(pool: unknown, source: object): void {
  hook(pool, 'getConnection', async (get) => {
    const checkout = (await get()) as Checkout
    const gate = gates.get(checkout.info) ?? gateFor(checkout)
    gates.set(checkout.info, gate)
    gate.checkOut(source)
    routeThrough(gate, checkout)
    return checkout
  })
}

/** It does not use the driver's `destroy`. That sends a KILL of its own, whose failure is an unhandled rejection. */
function gateFor(checkout: Checkout): Gate {
  const { info } = checkout
  const query = checkout.query.bind(checkout)
  // The server answers with an error, or not at all. The pool then fails to reset the connection, and drops it.
  const destroy = async (): Promise<void> => {
    await query({ sql: 'KILL CONNECTION_ID()' }).catch(() => undefined)
  }
  return new Gate({
    run: (sql) =>
      query({ sql, ...asBytes, metaAsArray: false }).then(
        (result) => ({ ...answerOf(result), status: info.status }),
        (error: unknown) => Promise.reject(withoutStatement(error)),
      ),
    destroy,
    retire: () => void destroy(),
  })
}

function routeThrough(gate: Gate, checkout: Checkout): void {
  let isSealed = false
  const submit = (original: Method, values: unknown[], isRelease: boolean): Promise<unknown> => {
    const sql = isRelease ? '' : String(memberOf(values[0], 'sql') ?? values[0])
    const send = async (): Promise<unknown> => await original(...values)
    const forward = (): Promise<unknown> => {
      const onAnswer = gate.notice(sql)
      return onAnswer === undefined ? send() : send().finally(onAnswer)
    }
    if (!gate.takes(sql)) return forward()
    return new Promise((resolve, reject) => {
      gate.submit({
        sql,
        // The pool resets a connection that it gets back, so the statements before the release have to be finished.
        kind: isRelease ? 'command' : undefined,
        forward: () => {
          resolve(forward())
        },
        refuse: reject,
        acknowledge: () => {
          resolve(emptySuccess())
        },
        send(done) {
          const sending = send()
          sending.then(
            () => {
              done({ status: checkout.info.status })
            },
            (error: unknown) => {
              done({ error })
            },
          )
          resolve(sending)
        },
      })
    })
  }
  // One operation of Prisma can be several statements, which go on although the handler's transaction has ended.
  for (const name of ['query', 'execute'])
    hook(checkout, name, (original, values) =>
      isSealed ? Promise.reject(transactionEnded()) : submit(original, values, false),
    )
  hook(checkout, 'release', (original, values) => {
    isSealed ||= gate.hasLent
    return submit(original, values, true)
  })
}
