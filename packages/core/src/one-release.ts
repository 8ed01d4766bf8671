/*
 * The internal entry points change with each minor version, and their users pass internal records to each other. So all of
 * them have to be of one release. A broker's transport loads no internals, and may bring any copy of core.
 */
import { release } from './util/process/release.ts'

const key = Symbol.for('litebus.release')
if (!Object.hasOwn(globalThis, key)) Object.defineProperty(globalThis, key, { value: release })
const first = Reflect.get(globalThis, key) as string
if (first !== release)
  throw new Error(
    `expected the LiteBus packages of one release, found some that use @litebus/core ${first} and others that use ${release}: update all LiteBus packages together, also the CLI; \`npm ls @litebus/core\` shows which are behind`,
  )
