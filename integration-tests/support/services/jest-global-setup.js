/* Jest requires default exports here, and this file in JavaScript, because it is loaded before any transform. */
import { keeperVariable } from './keeper-client.ts'
import { startKeeper } from './start-keeper.ts'

export default async function keepServices() {
  // A Jest run that a test starts uses the services of the outer run.
  if (process.env[keeperVariable] === undefined) globalThis.litebusKeeper = await startKeeper()
}
