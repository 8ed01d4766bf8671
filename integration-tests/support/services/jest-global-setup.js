/* Jest requires default exports here, and this file in JavaScript, because it is loaded before any transform. */
import { keeperVariable } from './keeper-client.ts'
import { createRunFolder } from './run-folder.ts'
import { startKeeper } from './start-keeper.ts'

export default async function keepServices() {
  // Also under CI: a server that happens to be listening may have another version, or too few connections.
  process.env.LITEBUS_TEST_LOCAL ??= '0'
  globalThis.litebusRunFolder = await createRunFolder()
  // A Jest run that a test starts uses the services of the outer run.
  if (process.env[keeperVariable] === undefined) globalThis.litebusKeeper = await startKeeper()
}
