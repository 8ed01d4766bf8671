/*
 * fast-check with a fixed seed, so that the result of `test` changes only with the code. `test:long` draws a new seed for
 * each property. A failure prints its seed, and `LITEBUS_SEED` repeats it.
 */
import * as fc from 'fast-check'

const { LITEBUS_SEED: given, LITEBUS_LONG: long } = process.env

if (given !== undefined) {
  if (!/^-?\d+$/u.test(given)) throw new Error(`expected an integer in LITEBUS_SEED, found '${given}'`)
  fc.configureGlobal({ seed: Number(given) })
} else if (long !== '1') {
  fc.configureGlobal({ seed: 1 })
}

export { fc }
